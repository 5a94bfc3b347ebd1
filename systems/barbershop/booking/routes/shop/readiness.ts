import { existsSync } from 'node:fs';
import { readFile, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { Middleware, MiddlewareContext } from 'holdfast/api';
import { isThisMachine, mailTransportOf } from '../../../mail/security.ts';
import { publicOriginOf } from '../../../mail/settings.ts';
import type { AuthenticatedCaller } from '../../../tokens.ts';
import { type BookingContext, type BookingHandlers, nowMsOf } from '../../actions/context.ts';
import { limits } from '../../limits.ts';
import { readMailTest } from '../../store/mail-readiness.ts';

/** The owner may reach the shop directly, so the requests of all visitors are watched. */
export const noteUntrustedProxy: Middleware<BookingContext & MiddlewareContext<AuthenticatedCaller>> = (
  { request, state },
  next,
) => {
  const peer = request.headers['x-holdfast-untrusted-proxy'];
  if (typeof peer === 'string') state.untrustedProxy = peer;
  return next();
};

/** What the owner has to know before the shop goes online, besides what `GET /shop` tells everybody. */
export const readinessHandlers = {
  async readiness(_, context) {
    const { config, database, env, state, request } = context;
    const address = new URL(publicOriginOf(config));
    const backupAtMs = await readLastBackupMs(env.variables);
    return {
      is_address_public: address.protocol === 'https:' && !isThisMachine(address),
      untrusted_proxy: state.untrustedProxy ?? null,
      // The gateway appends its peer to the addresses from a trusted proxy, and drops those from any other.
      is_request_forwarded: `${request.headers['x-forwarded-for']}`.includes(','),
      mail: await mailTransportOf(config),
      mail_test: await readMailTest(database, config),
      last_backup_at: backupAtMs === undefined ? null : new Date(backupAtMs).toISOString(),
      is_backup_recent: backupAtMs !== undefined && nowMsOf(context) - backupAtMs < limits.backupAgeMsMax,
      holdfast_command: env.variables.HOLDFAST_STARTED_AS || 'npx holdfast',
    };
  },

  async disk(_, { env, database }) {
    const isGone = database.status().servers.some((server) => server.isGone);
    const dataFolder = env.variables.HOLDFAST_DATA_FOLDER;
    // A service that is started by hand, or simulated, names a data folder that nothing creates.
    const hasFolder = dataFolder !== undefined && existsSync(dataFolder);
    if (isGone || !hasFolder) return { is_full: false, is_data_gone: isGone };

    const { bavail: freeBlocks, bsize: blockBytes } = await statfs(dataFolder);
    return { is_full: freeBlocks * blockBytes < limits.diskFreeBytesMin, is_data_gone: false };
  },
} satisfies Partial<BookingHandlers>;

/** `holdfast backup` leaves its time in DATA_DIR and in the data folder. */
async function readLastBackupMs(variables: NodeJS.ProcessEnv): Promise<number | undefined> {
  const { DATA_DIR: dataDir, HOLDFAST_DATA_FOLDER: dataFolder } = variables;
  return (await readTimeMs(dataDir, '.last-backup')) ?? (await readTimeMs(dataFolder, 'last-backup'));
}

/** A file that cannot be read proves no backup. */
async function readTimeMs(folder: string | undefined, name: string): Promise<number | undefined> {
  if (!folder) return undefined;
  const text = await readFile(join(folder, name), 'utf8').catch(() => '');
  return Date.parse(text.trim()) || undefined;
}

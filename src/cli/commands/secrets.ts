import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { clusterKeyReloadIntervalMs, readClusterKeyFile } from '../../foundation/cluster-key/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import {
  ensureDataIdentity,
  restoreIdFileName,
  restoreMarkerPathOf,
} from '../../storage/data-folder/index.ts';
import { ensureServiceCertificate, openCertificateAuthority } from '../certificates.ts';
import { type CliCommandHandler, commandError, UsageError } from '../invocation.ts';
import { replaceFile } from '../replace-file.ts';

const keyName = 'cluster-key';
/** How long the old cluster key stays valid after a rotation, for calls that were started with that key. */
const overlapMs = 30_000;

const newSecret = (): string => randomBytes(32).toString('hex');

/**
 * `holdfast secrets [rotate]`. All secrets are stored in `DATA_DIR`. Each line of `HOLDFAST_SHARES` names a
 * folder and a secret to copy into it; `identity:orders` stands for that service's certificate.
 */
export const runSecretsCommand: CliCommandHandler = async ({ args: [action], environment, out }) => {
  const { DATA_DIR: home, HOLDFAST_SHARES: shares } = environment;
  if (!home || !shares || (action !== undefined && action !== 'rotate')) {
    const command = 'docker compose run --rm secrets holdfast secrets [rotate]';
    throw new UsageError(`This runs in a container of compose.yaml: ${command}`);
  }
  if (existsSync(restoreMarkerPathOf(home)))
    throw commandError('A restore was interrupted: run holdfast restore again.');
  ensureDataIdentity({ dataFolder: home, dataDir: home });

  // The services learn of a restore from this file, whichever volume or database has their data.
  const ofRestore = existsSync(join(home, restoreIdFileName)) ? [restoreIdFileName] : [];
  const lines = shares
    .trim()
    .split('\n')
    .map((line) => line.split(' '));
  const distribute = (): void => {
    for (const [folder = '', own] of Map.groupBy(lines, ([each]) => each)) {
      const names = own.flatMap((line) => line.slice(1));
      share(home, folder, [...names, ...ofRestore]);
    }
  };
  const publish = (keys: readonly string[]): void => {
    replaceFile(join(home, keyName), keys.join('\n'));
    distribute();
  };
  try {
    distribute();
    if (action === undefined) return;
    // After an interrupted rotation there are several keys, and a process may be sending any of them.
    const old = readClusterKeyFile(join(home, keyName));
    const key = newSecret();
    publish([...old, key]);
    out.line('A new cluster key is accepted beside the old one.');
    await setTimeout(3 * clusterKeyReloadIntervalMs);
    publish([key, ...old]);
    out.line(`The new cluster key is in use. The old one is accepted for another ${overlapMs / 1_000} s.`);
    await setTimeout(overlapMs);
    publish([key]);
    out.line('The old key is no longer accepted.');
  } catch (error) {
    throw commandError(`The secrets cannot be written: ${describeError(error)}`);
  }
};

/**
 * Copies secrets into a folder. The files are readable by every user, because the images that mount it run as
 * different users.
 */
function share(home: string, folder: string, names: readonly string[]): void {
  const kept = new Set(names);
  for (const name of names) {
    const [, identity] = name.split(':');
    if (identity === undefined) {
      const source = join(home, name);
      const copy = join(folder, name);
      if (textOf(source) === '') replaceFile(source, newSecret());
      if (textOf(copy) !== textOf(source)) replaceFile(copy, textOf(source));
    } else {
      ensureServiceCertificate(folder, identity, openCertificateAuthority(join(home, 'tls')), 0o644);
      for (const file of ['tls.key', 'tls.crt', 'ca.crt']) kept.add(file);
    }
  }
  for (const file of readdirSync(folder))
    if (!kept.has(file)) rmSync(join(folder, file), { recursive: true });
}

const textOf = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');

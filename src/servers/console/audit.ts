import { appendFileSync, mkdirSync, renameSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../foundation/host/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import { limits } from './limits.ts';

/**
 * Records an action such as `kill toystore-order-3`, the client's address, and the outcome of `work` or why
 * it was refused. It passes the result of `work` on.
 */
export type AuditLogRecorder = <Body>(
  action: string,
  from: string,
  work: Promise<Body>,
  outcomeOf?: (body: Body) => string,
) => Promise<Body>;

/** Records actions in the log, and in `actions.log` in the data folder. */
export function createAuditLogRecorder(
  folder: string | undefined,
  log: Logger,
  clock: Clock,
): AuditLogRecorder {
  return async (action, from, work, outcomeOf = () => 'accepted') => {
    const outcome = await work.then(outcomeOf, (error: unknown) => `refused: ${describeError(error)}`);
    const entry = { action, outcome, from };
    log.info('action', entry);
    try {
      if (folder !== undefined) append(folder, { at: new Date(clock.wallMs()).toISOString(), ...entry });
    } catch (error) {
      log.error({ error: `The audit log cannot be written: ${String(error)}` });
    }
    return work;
  };
}

function append(folder: string, entry: object): void {
  const file = path.join(folder, 'actions.log');
  mkdirSync(folder, { recursive: true });
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size > limits.auditFileBytesMax) renameSync(file, `${file}.1`);
  appendFileSync(file, `${JSON.stringify(entry)}\n`, { mode: 0o600 });
}

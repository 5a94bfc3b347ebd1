// A helper process that stops the services for a backup, and starts them again when the backup asks for that
// or dies.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { must } from '../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { BackupPauseCommands, BackupPauseHelperArguments, BackupPauseHelperReport } from './pause.ts';

const order = JSON.parse(must(process.argv[2], 'an order')) as BackupPauseHelperArguments;
// Signals are ignored, because a service manager signals every process of a job, and this one must still
// restart the services.
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => {});
const gone = process.connected ? once(process, 'disconnect') : Promise.resolve();

/** Sends a report, and waits until the backup responds or ends. */
async function report(problem: BackupPauseHelperReport['problem']): Promise<void> {
  if (process.connected) process.send?.({ problem }, () => {});
  await Promise.race([once(process, 'message'), gone]);
}

/** Runs every command, and returns for each what went wrong, if anything. */
function run(commands: BackupPauseCommands['stop']): (string | undefined)[] {
  return commands.map(([program, ...args]) => {
    const { status, error, stderr } = spawnSync(program, args, { cwd: order.folder, encoding: 'utf8' });
    if (status === 0) return undefined;
    return error?.message ?? (stderr.trim().slice(-limits.quotedErrorLengthMax) || `${program} failed.`);
  });
}

await report(run(order.stop).find(Boolean));
// Only the last command's result is reported. That command depends on the earlier commands, so if it
// succeeds, their timeouts do not matter.
await report(run(order.start).at(-1));
for (const path of order.drafts) rmSync(path, { recursive: true, force: true });

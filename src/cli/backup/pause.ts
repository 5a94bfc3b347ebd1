import { fork } from 'node:child_process';
import { once } from 'node:events';
import { HoldfastError } from '../../foundation/std/index.ts';

type Command = readonly [program: string, ...args: string[]];

/** The commands that stop the processes which write data, and the commands that start them again. */
export interface BackupPauseCommands {
  readonly folder: string;
  readonly stop: readonly Command[];
  readonly start: readonly Command[];
}

/**
 * The argument of the process that stops and restarts the services. It deletes the `drafts` that remain
 * after the backup.
 */
export interface BackupPauseHelperArguments extends BackupPauseCommands {
  readonly drafts: readonly string[];
}

/** What the helper process sends after the `stop` commands, and again after the `start` commands. */
export interface BackupPauseHelperReport {
  readonly problem?: string | undefined;
}

/**
 * Runs `work` between the `stop` and `start` commands. A process in its own session runs both sets, so that
 * they run in order and to the end even if this one is killed. Resolves to the error of the `start` commands,
 * if any. `work` may call `resume` to have them run before it ends.
 */
export async function runWithServicesStopped(
  order: BackupPauseHelperArguments,
  work: (resume: () => void) => Promise<void>,
): Promise<string | undefined> {
  const guard = fork(new URL('./main.ts', import.meta.url), [JSON.stringify(order)], {
    detached: true,
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    execArgv: [],
  });
  const lost: BackupPauseHelperReport = {
    problem: 'the process that stops and starts the services has died.',
  };
  const gone = once(guard, 'disconnect').then(() => [lost]);
  const report = async (): Promise<BackupPauseHelperReport> =>
    (await Promise.race([once(guard, 'message'), gone]))[0];

  let restart: Promise<BackupPauseHelperReport> | undefined;
  const resume = (): Promise<BackupPauseHelperReport> => {
    if (restart === undefined) guard.send('start', () => {});
    restart ??= report();
    return restart;
  };

  try {
    const { problem } = await report();
    if (problem) throw new HoldfastError('unavailable', `The services could not be stopped: ${problem}`);
    await work(resume);
  } finally {
    await resume();
  }
  return (await resume()).problem;
}

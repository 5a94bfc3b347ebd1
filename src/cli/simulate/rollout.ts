import { shellQuote } from '../../foundation/std/index.ts';
import { checkOutRelease } from '../../operations/releases/index.ts';
import { type CommandInvocation, UsageError } from '../invocation.ts';
import type { SimulationWorkerTask } from './wire.ts';

/**
 * Turns the tasks into rollouts if `--from` is given. The temporary copy of the old release is deleted when
 * the process exits.
 */
export function toRolloutSimulationTasks(
  { options, folder, err }: CommandInvocation,
  tasks: readonly SimulationWorkerTask[],
): readonly SimulationWorkerTask[] {
  const { from, explore, replay, seeds } = options;
  if (from === undefined) return tasks;

  const configFile = tasks[0]?.configFile;
  if (configFile === undefined)
    throw new UsageError('--from needs a config, and does not apply to --program.');
  if (explore === true || replay !== undefined || seeds === '0')
    throw new UsageError(
      '--from plays random seeds, and does not explore. Run the exploration without it.',
    );

  const older = checkOutRelease(from, folder, configFile);
  if (older.warning !== undefined) err.line(`Warning: ${older.warning}`);
  return tasks.map((task) => ({
    ...task,
    olderConfig: older.configFile,
    command: `${task.command} --from ${shellQuote(from)}`,
  }));
}

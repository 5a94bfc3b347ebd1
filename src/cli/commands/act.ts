import { HoldfastError } from '../../foundation/std/index.ts';
import type { ProcessAction } from '../../operations/control/index.ts';
import { type CommandInvocation, commandError, exitCodes, UsageError } from '../invocation.ts';
import { processActionWarnings } from '../up/core/action-warnings.ts';
import { withUndoCommand } from '../up/core/describe.ts';
import { whyCommandHasOtherRelease } from '../up/driver/moved-release.ts';
import { requireRunningSupervisor } from '../up/not-running.ts';

/** Asks the running `holdfast up` to apply one action to its processes. Resolves to the exit code. */
export async function runProcessAction(
  action: ProcessAction,
  { args, configFile, dataFolder, out, err }: CommandInvocation,
): Promise<number> {
  const { client, list } = await requireRunningSupervisor(dataFolder);
  err.lines(processActionWarnings(action, list.processes, args));
  const { results, warnings = [] } = await client.act({ action, names: args }).catch((error: unknown) => {
    if (!(error instanceof HoldfastError)) throw commandError('holdfast up ended before it was done.');
    throw error.code === 'not_found' ? new UsageError(error.message) : error;
  });
  for (const result of results) (result.ok ? out : err).line(withUndoCommand(result));
  err.lines(warnings);
  if (results.some(({ ok }) => !ok)) return exitCodes.failed;

  const expectsOwnRelease = action === 'restart' && configFile !== undefined;
  const moved = expectsOwnRelease ? whyCommandHasOtherRelease(configFile, list.config) : undefined;
  if (moved !== undefined) throw commandError(moved);
  return exitCodes.fine;
}

import { describeError } from '../../foundation/std/index.ts';
import type { SystemCommand, Topology } from '../../operations/topology/index.ts';
import { exitCodes, failure, type Invocation } from '../invocation.ts';
import { commandContext } from './context.ts';

/** Runs a command that a system contributes. */
export async function runSystemCommand(
  command: SystemCommand,
  topology: Topology,
  invocation: Invocation,
): Promise<number> {
  const { context, progress } = await commandContext(topology, invocation);
  try {
    return (await command.run(context)) ?? exitCodes.fine;
  } catch (error) {
    throw failure(describeError(error));
  } finally {
    progress.end();
  }
}

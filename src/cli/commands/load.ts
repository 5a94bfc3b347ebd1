import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import type { LoadContext, SystemLoad, Topology } from '../../operations/topology/index.ts';
import { exitCodes, type Invocation } from '../invocation.ts';
import type { Found } from '../up/driver/control-client.ts';
import { onStopSignals } from '../up/driver/signals.ts';
import { commandContext } from './context.ts';
import { notRunningText } from './not-running.ts';

export interface LoadInvocation extends Invocation {
  /** The values of the load generator's own options. */
  readonly given: LoadContext['options'];
}

/** `holdfast load <system>`: runs the system's load generator until it finishes or is interrupted. */
export async function runLoad(
  system: string,
  load: SystemLoad,
  topology: Topology,
  invocation: LoadInvocation,
): Promise<number> {
  const { err, environment, given } = invocation;
  const { context, found, progress } = await commandContext(topology, invocation);
  const interruption = new AbortController();
  const forget = onStopSignals(
    environment,
    () => interruption.abort(),
    () => process.exit(exitCodes.interrupted),
  );
  try {
    return await load.run({
      ...context,
      options: given,
      interrupted: interruption.signal,
      kill: (instance) => kill(found, instance, context.dataFolder),
    });
  } catch (error) {
    progress.end();
    const isWrong = error instanceof HoldfastError && error.code === 'invalid_argument';
    const help = isWrong ? ` See: npx holdfast load ${system} --help` : '';
    err.line(`${describeError(error)}${help}`);
    return isWrong ? exitCodes.usage : exitCodes.failed;
  } finally {
    progress.end();
    forget();
  }
}

async function kill(found: Found, instance: string, dataFolder: string): Promise<void> {
  if (found.kind !== 'running') throw new HoldfastError('unavailable', notRunningText(found, dataFolder));
  const { results } = await found.client.act({ action: 'kill', names: [instance] });
  const failed = results.find(({ ok }) => !ok);
  if (failed !== undefined) throw new HoldfastError('failed_precondition', failed.text);
}

import { setTimeout } from 'node:timers/promises';
import type { ExperimentContext } from 'holdfast/topology';
import { readUpstream } from './gateway-picture.ts';

/** A breaker stays open twice as long each time, so a step does not wait for every probe. */
const probeWaitMaxMs = 45_000;
/** How long a probe that is due may take to close its breaker. */
const probeMarginMs = 10_000;
const requestPauseMs = 1_000;

/** A circuit breaker of the gateway that is not closed. */
export interface OpenBreaker {
  readonly instance: string;
  readonly nextProbeInMs: number;
}

export async function readOpenBreakers(context: ExperimentContext): Promise<OpenBreaker[]> {
  const instances = (await readUpstream(context))?.instances ?? [];
  return instances
    .filter(({ breaker }) => breaker !== 'closed')
    .map(({ id, nextProbeInMs = 0 }) => ({ instance: id, nextProbeInMs }));
}

export function describeOpenBreaker({ instance, nextProbeInMs }: OpenBreaker): string {
  const when = nextProbeInMs > 0 ? `due in ${Math.ceil(nextProbeInMs / 1_000)} s` : 'overdue';
  return `The breaker of ${instance} is still open, and its probe is ${when}.`;
}

/**
 * Sends requests until all breakers are closed, because only a request can be a probe. Resolves to a breaker
 * that has stayed open, if there is one.
 */
export async function closeBreakers(
  context: ExperimentContext,
  send: () => Promise<unknown>,
): Promise<OpenBreaker | undefined> {
  const open = await readOpenBreakers(context);
  if (open.length === 0) return undefined;

  const lastProbeInMs = Math.max(...open.map(({ nextProbeInMs }) => nextProbeInMs));
  const sendAndLook = async (): Promise<boolean> => {
    await setTimeout(requestPauseMs);
    await send();
    return (await readOpenBreakers(context)).length === 0;
  };
  if (lastProbeInMs <= probeWaitMaxMs) {
    await context
      .waitFor('the breaker to close', sendAndLook, lastProbeInMs + probeMarginMs)
      .catch(() => {});
  }
  return (await readOpenBreakers(context))[0];
}

import {
  callLatencyQuantileMs,
  describeFailedCall,
  failedCallSamplesOf,
  printScenarioResults,
  sleepWhileLoadRuns,
  waitUntil,
} from './figures.ts';
import { TestInstanceFleet } from './fleet.ts';
import { epochMs } from './ledger.ts';
import { type CallSample, LoadGenerator } from './load.ts';

/** How long the load must keep succeeding after the first success. */
const recoveredMs = 2_000;
/** The time that a caller may need to notice all broken connections of a killed process. */
const newsMs = 100;

export interface OutageScenarioOptions {
  readonly downMs: number;
  readonly perS: number;
}

/** All three instances are killed, and later one of them is restarted. */
export async function outageScenario({ downMs, perS }: OutageScenarioOptions) {
  const fleet = await TestInstanceFleet.start(3);
  try {
    const { service, first } = fleet;
    const load = new LoadGenerator({ calls: fleet.openCalls(), service, perS });
    await waitUntil(() => load.samples.length > 10, 'calls are answered');
    await Promise.all(fleet.instances.map((each) => each.kill()));
    const downAtMs = epochMs();
    await sleepWhileLoadRuns(downMs);
    const endedAtMs = epochMs();
    await first.start();
    const listensAtMs = epochMs();
    const hasSucceeded = () =>
      load.samples.some((each) => each.status === 200 && each.endedAtMs > endedAtMs);
    await waitUntil(hasSucceeded, 'a call succeeds again');
    await sleepWhileLoadRuns(recoveredMs);
    return verdict(await load.stop(), { downAtMs, endedAtMs, listensAtMs });
  } finally {
    await fleet.close();
  }
}

interface Moments {
  /** When all instances were down. */
  readonly downAtMs: number;
  /** When the restart of one instance began. */
  readonly endedAtMs: number;
  readonly listensAtMs: number;
}

function verdict(samples: readonly CallSample[], { downAtMs, endedAtMs, listensAtMs }: Moments) {
  const down = samples.filter((each) => each.startedAtMs > downAtMs + newsMs && each.endedAtMs < endedAtMs);
  const first = samples.find((each) => each.status === 200 && each.endedAtMs > endedAtMs);
  const firstAtMs = first?.endedAtMs ?? Number.NaN;
  const after = samples.filter(({ startedAtMs }) => startedAtMs > firstAtMs);
  const figures = {
    down,
    downFailures: failedCallSamplesOf(down),
    downP99Ms: callLatencyQuantileMs(down, 0.99),
    /** Calls that failed as provably not executed. */
    downUnsent: down.filter(({ error }) => error?.code === 'unavailable' && !error.mayHaveExecuted),
    sentences: [...new Set(down.map(({ error }) => error?.message.replace(/\d+/g, 'N') ?? ''))],
    firstSuccessMs: Math.round(firstAtMs - listensAtMs),
    after: after.length,
    afterFailures: failedCallSamplesOf(after).map(describeFailedCall),
  };
  printScenarioResults('all instances away, then one back', {
    'calls meanwhile': down.length,
    failed: figures.downFailures.length,
    'p99 of failing': `${figures.downP99Ms} ms`,
    'first success after': `${figures.firstSuccessMs} ms`,
    'calls since': after.length,
    'failed since': figures.afterFailures.length,
  });
  return figures;
}

import { fixedResponseBehaviour, type TestInstanceBehaviour } from './behaviour.ts';
import { callLatencyQuantileMs, printScenarioResults, sleepWhileLoadRuns } from './figures.ts';
import { TestInstanceFleet } from './fleet.ts';
import { epochMs } from './ledger.ts';
import { LoadGenerator } from './load.ts';

export type FailureStormMode = 'answers 503' | 'resets after reading' | 'is not listening';

const behaviours: Readonly<Record<FailureStormMode, TestInstanceBehaviour | undefined>> = {
  'answers 503': fixedResponseBehaviour(503, 0),
  'resets after reading': { does: 'reset' },
  'is not listening': undefined,
};

/** The retry budget: a share of the offered load, plus a fixed number per second. */
const retryShare = 0.2;
const retriesPerS = 10;
/** The longest backoff for a refusing instance, and the number of shorter ones before it. */
const pauseMaxMs = 4_000;
const shorterPauses = 4;

export interface FailureStormOptions {
  readonly trouble: FailureStormMode;
  readonly lastsMs: number;
  readonly perS: number;
}

/** All instances of a service fail in the same way under constant load. */
export async function failureStormScenario({ trouble, lastsMs, perS }: FailureStormOptions) {
  const behaviour = behaviours[trouble];
  const fleet = await TestInstanceFleet.start(3, behaviour);
  try {
    if (behaviour === undefined) await Promise.all(fleet.instances.map((each) => each.kill()));
    const load = new LoadGenerator({
      calls: fleet.openCalls(),
      service: fleet.service,
      perS,
      inFlightMax: 128,
    });
    await sleepWhileLoadRuns(lastsMs);
    const samples = await load.stop();
    // This includes the time until the last retry.
    const lastedMs = epochMs() - load.startedAtMs;
    const attempts = fleet.attempts().length;
    const seen = fleet.ledger.seen().length;
    const allowed = Math.floor(samples.length * (1 + retryShare) + (retriesPerS * lastedMs) / 1_000);
    const figures = {
      calls: samples.length,
      wellAnswered: samples.filter(({ status }) => status === 200).length,
      attempts,
      /** The requests that the instances themselves counted. */
      seen,
      /** The number of attempts that the retry budget allows, not counting its initial balance. */
      allowed,
      /**
       * The maximum number of retries outside the retry budget. Retrying an unsent request costs no budget
       * while some other instance is not in backoff.
       */
      freeMax: fleet.instances.length * Math.ceil(1 + shorterPauses + lastedMs / pauseMaxMs),
    };
    printScenarioResults(`a service that ${trouble}`, {
      calls: samples.length,
      'per second': Math.round((1_000 * samples.length) / lastedMs),
      attempts,
      'seen by it': seen,
      'times the load': (attempts / samples.length).toFixed(3),
      allowed,
      'p99 of failing': `${callLatencyQuantileMs(samples, 0.99)} ms`,
    });
    return figures;
  } finally {
    await fleet.close();
  }
}

import { fixedResponseBehaviour } from './behaviour.ts';
import {
  callLatencyQuantileMs,
  callSamplesWithHttpMethod,
  describeFailedCall,
  failedCallSamplesOf,
  printScenarioResults,
  sleepWhileLoadRuns,
} from './figures.ts';
import { TestInstanceFleet } from './fleet.ts';
import { epochMs } from './ledger.ts';
import { type CallSample, LoadGenerator } from './load.ts';

/** How long the instance stays down, and then up, in each cycle. */
const pauseMs = 300;
/** The time that a caller may need to notice all broken connections of a killed process. */
const newsMs = 200;

interface Kill {
  readonly atMs: number;
  readonly goneAtMs: number;
}

export interface FlappingScenarioOptions {
  readonly kills: number;
  readonly perS: number;
  /** The response time. With the rate, it sets how many requests are in flight at a kill. */
  readonly delayMs: number;
  /**
   * `p2c` (power of two choices) avoids an instance after a failure, while round-robin keeps sending that
   * instance its share of the calls.
   */
  readonly balance: 'p2c' | 'round-robin';
}

/** One of three instances is killed with -9 and comes back, again and again. */
export async function flappingScenario(options: FlappingScenarioOptions) {
  const { perS, delayMs, balance } = options;
  const fleet = await TestInstanceFleet.start(3, fixedResponseBehaviour(200, delayMs));
  try {
    const { service, first } = fleet;
    const methodOf = (number: number) => (number % 3 === 2 ? 'POST' : 'GET');
    const load = new LoadGenerator({ calls: fleet.openCalls({ balance }), service, perS, methodOf });
    const kills: Kill[] = [];
    while (kills.length < options.kills) {
      await sleepWhileLoadRuns(pauseMs);
      const atMs = epochMs();
      await first.kill();
      kills.push({ atMs, goneAtMs: epochMs() });
      await sleepWhileLoadRuns(pauseMs);
      await first.start();
    }
    return verdict(fleet, balance, await load.stop(), kills);
  } finally {
    await fleet.close();
  }
}

function verdict(
  fleet: TestInstanceFleet,
  balance: string,
  samples: readonly CallSample[],
  kills: readonly Kill[],
) {
  const gets = callSamplesWithHttpMethod(samples, 'GET');
  const posts = callSamplesWithHttpMethod(samples, 'POST');
  const cutOff = fleet.attempts().filter(({ result }) => result === 'error');
  const isFelt = (kill: Kill) =>
    cutOff.some(({ atMs, error }) => {
      return error?.mayHaveExecuted === true && atMs >= kill.atMs && atMs <= kill.goneAtMs + newsMs;
    });
  const failedPosts = failedCallSamplesOf(posts);
  const isOwed = (sample: CallSample) => kills.some((kill) => wasInFlight(sample, kill, fleet.first.id));
  const figures = {
    kills: kills.length,
    gets: gets.length,
    posts: posts.length,
    getFailures: failedCallSamplesOf(gets).map(describeFailedCall),
    postFailures: failedPosts.length,
    /** POSTs that failed although they were not in flight at the instance when it was killed. */
    postFailuresUnowed: failedPosts.filter((sample) => !isOwed(sample)).map(describeFailedCall),
    postsRepeated: fleet.ledger.repeated('POST'),
    /** The number of kills that interrupted requests. */
    killsFelt: kills.filter(isFelt).length,
  };
  printScenarioResults(`an instance that flaps, ${balance}`, {
    kills: `${kills.length} (${figures.killsFelt} cut requests off)`,
    GETs: gets.length,
    'failed GETs': figures.getFailures.length,
    'p99 of GETs': `${callLatencyQuantileMs(gets, 0.99)} ms`,
    POSTs: posts.length,
    'failed POSTs': `${failedPosts.length} (${figures.postFailuresUnowed.length} of them not cut off)`,
    'executed twice': figures.postsRepeated.length,
  });
  return figures;
}

function wasInFlight({ startedAtMs, endedAtMs, error }: CallSample, kill: Kill, id: string): boolean {
  const isCutOff = error?.code === 'unavailable' && error.mayHaveExecuted && error.message.includes(id);
  return isCutOff && startedAtMs <= kill.goneAtMs + newsMs && endedAtMs >= kill.atMs;
}

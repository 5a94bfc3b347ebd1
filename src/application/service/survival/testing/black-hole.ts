import { fixedResponseBehaviour } from './behaviour.ts';
import {
  callLatencyQuantileMs,
  describeFailedCall,
  failedCallSamplesOf,
  printScenarioResults,
  sleepWhileLoadRuns,
} from './figures.ts';
import { TestInstanceFleet } from './fleet.ts';
import { epochMs } from './ledger.ts';
import { type CallSample, LoadGenerator } from './load.ts';

/** After this long, the hanging instance must no longer affect calls. */
const settledMs = 3_000;
const warmUpMs = 1_000;

export interface BlackHoleScenarioOptions {
  /** Whether the instance hangs before the first call (`cold`) or under load (`warm`). */
  readonly begins: 'cold' | 'warm';
  readonly lastsMs: number;
  readonly perS: number;
}

/**
 * One of three instances accepts connections but never responds, because its process is stopped. GETs and
 * POSTs use separate clients, so that neither client learns from the other's failures.
 */
export async function blackHoleScenario({ begins, lastsMs, perS }: BlackHoleScenarioOptions) {
  const fleet = await TestInstanceFleet.start(3);
  try {
    const { service, first } = fleet;
    if (begins === 'cold') first.stop();
    let stoppedAtMs = epochMs();
    const gets = new LoadGenerator({ calls: fleet.openCalls(), service, perS });
    const posts = new LoadGenerator({ calls: fleet.openCalls(), service, perS, methodOf: () => 'POST' });
    if (begins === 'warm') {
      await sleepWhileLoadRuns(warmUpMs);
      stoppedAtMs = epochMs();
      first.stop();
    }
    await sleepWhileLoadRuns(lastsMs);
    const [got, posted] = await Promise.all([gets.stop(), posts.stop()]);
    // The instance now executes the requests that it had received, which must not duplicate any POST.
    first.goOn();
    await first.behave(fixedResponseBehaviour(200, 0));
    const lateMs = Math.max(gets.lateMsMax, posts.lateMsMax);
    return verdict(fleet, { begins, stoppedAtMs, lateMs }, got, posted);
  } finally {
    await fleet.close();
  }
}

function verdict(
  fleet: TestInstanceFleet,
  circumstances: { readonly begins: string; readonly stoppedAtMs: number; readonly lateMs: number },
  got: readonly CallSample[],
  posted: readonly CallSample[],
) {
  const { begins, stoppedAtMs, lateMs } = circumstances;
  const isSettled = ({ startedAtMs }: CallSample) => startedAtMs >= stoppedAtMs + settledMs;
  const settled = got.filter(isSettled);
  const since = got.filter(({ startedAtMs }) => startedAtMs >= stoppedAtMs);
  const timeouts = fleet.attempts().filter(({ instance, result, latencyMs, atMs }) => {
    const isHere = instance === fleet.first.id && result === 'timed-out';
    return isHere && atMs - latencyMs >= stoppedAtMs + settledMs;
  });
  const postFailures = failedCallSamplesOf(posted);
  const lastFailureMs = Math.max(0, ...postFailures.map(({ startedAtMs }) => startedAtMs - stoppedAtMs));
  const figures = {
    getFailures: failedCallSamplesOf(got).map(describeFailedCall),
    getsSettled: settled.length,
    /** The attempts, both GETs and POSTs, that began after the settling time and timed out. */
    timeoutsSettled: timeouts.length,
    settledP99Ms: callLatencyQuantileMs(settled, 0.99),
    posts: posted.length,
    postFailures: postFailures.map(describeFailedCall),
    postsRepeated: fleet.ledger.repeated('POST'),
  };
  printScenarioResults(`an instance that never answers, ${begins}`, {
    GETs: got.length,
    'failed GETs': figures.getFailures.length,
    'p99 of GETs': `${callLatencyQuantileMs(since, 0.99)} ms`,
    'p99 after 3 s': `${figures.settledP99Ms} ms`,
    POSTs: posted.length,
    'failed POSTs': postFailures.length,
    'the last one made after': `${Math.round(lastFailureMs)} ms`,
    'executed twice': figures.postsRepeated.length,
    'longest stall of the caller': `${Math.round(lateMs)} ms`,
  });
  return figures;
}

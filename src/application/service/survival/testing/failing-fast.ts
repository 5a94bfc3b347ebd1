import { fixedResponseBehaviour, type TestInstanceBehaviour } from './behaviour.ts';
import {
  callLatencyQuantileMs,
  describeFailedCall,
  failedCallSamplesOf,
  printScenarioResults,
  sleepWhileLoadRuns,
  waitUntil,
} from './figures.ts';
import { TestInstanceFleet, type TimestampedCallsEvent } from './fleet.ts';
import { epochMs } from './ledger.ts';
import { type CallSample, LoadGenerator } from './load.ts';

/** The time before the instance starts failing, and the time that its caller then has to react. */
const warmUpMs = 1_000;
const settledMs = 2_000;

const sick: TestInstanceBehaviour = fixedResponseBehaviour(500, 1);

export interface FastFailureScenarioOptions {
  /** The latency of the service's successful responses. */
  readonly delayMs: number;
  readonly lastsMs: number;
  readonly perS: number;
}

/** One of three instances responds with 500 within a millisecond, which makes it the fastest instance. */
export async function fastFailureScenario({ delayMs, lastsMs, perS }: FastFailureScenarioOptions) {
  const fleet = await TestInstanceFleet.start(3, fixedResponseBehaviour(200, delayMs));
  try {
    const load = new LoadGenerator({ calls: fleet.openCalls(), service: fleet.service, perS });
    await sleepWhileLoadRuns(warmUpMs);
    await fleet.first.behave(sick);
    await sleepWhileLoadRuns(settledMs);
    const fromMs = epochMs();
    await sleepWhileLoadRuns(lastsMs);
    const share = shareOf(fleet, fromMs, epochMs());
    const samples = await load.stop();
    printScenarioResults(`one of three answers 500 in 1 ms, the others in ${delayMs} ms`, {
      ...told(samples),
      'its share of the attempts': `${(100 * share).toFixed(1)} %`,
      story: storyOf(fleet).join(' ') || 'none',
    });
    return { failures: failedCallSamplesOf(samples).map(describeFailedCall), calls: samples.length, share };
  } finally {
    await fleet.close();
  }
}

/**
 * Like `fastFailureScenario`, but successful responses are so slow that the failing instance would still be
 * chosen despite its failure penalty. It is therefore ejected, and then healed.
 */
export async function ejectionAndRecoveryScenario({
  delayMs,
  perS,
}: Omit<FastFailureScenarioOptions, 'lastsMs'>) {
  const fleet = await TestInstanceFleet.start(3, fixedResponseBehaviour(200, delayMs));
  try {
    const { first } = fleet;
    const load = new LoadGenerator({ calls: fleet.openCalls(), service: fleet.service, perS });
    await sleepWhileLoadRuns(warmUpMs);
    await first.behave(sick);
    const sickAtMs = epochMs();
    await waitUntil(() => own(fleet).some(isOf('ejected')), 'the failing instance is ejected');
    const ejectedAtMs = epochMs();
    await first.behave(fixedResponseBehaviour(200, delayMs));
    await waitUntil(() => own(fleet).some(isOf('restored')), 'the healed instance is restored');
    const backAtMs = epochMs();
    const isBack = () => attemptsAt(fleet, backAtMs).length > 0;
    await waitUntil(isBack, 'the healed instance gets calls again');
    const samples = await load.stop();
    const figures = { failures: failedCallSamplesOf(samples).map(describeFailedCall), ...probation(fleet) };
    printScenarioResults('an instance that fails is ejected and healed', {
      ...told(samples),
      'ejected after': `${Math.round(ejectedAtMs - sickAtMs)} ms`,
      'back after': `${Math.round(backAtMs - ejectedAtMs)} ms`,
      story: figures.story.join(' '),
    });
    return figures;
  } finally {
    await fleet.close();
  }
}

const isOf =
  (type: TimestampedCallsEvent['type']) =>
  (event: TimestampedCallsEvent): boolean =>
    event.type === type;

function told(samples: readonly CallSample[]) {
  return {
    GETs: samples.length,
    failed: failedCallSamplesOf(samples).length,
    p99: `${callLatencyQuantileMs(samples, 0.99)} ms`,
  };
}

function attemptsAt(fleet: TestInstanceFleet, fromMs: number) {
  return fleet.attempts().filter(({ instance, atMs }) => instance === fleet.first.id && atMs >= fromMs);
}

function shareOf(fleet: TestInstanceFleet, fromMs: number, toMs: number): number {
  const all = fleet.attempts().filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
  return all.filter(({ instance }) => instance === fleet.first.id).length / all.length;
}

/** Returns the ejection events of the first instance, in order. */
function storyOf(fleet: TestInstanceFleet): string[] {
  return own(fleet).flatMap(({ type }) => (type === 'attempt-ended' ? [] : [type]));
}

function own(fleet: TestInstanceFleet): TimestampedCallsEvent[] {
  return fleet.events.filter((event) => 'instance' in event && event.instance === fleet.first.id);
}

/** Returns the attempts that began between the ejection of the first instance and its restoration. */
function probation(fleet: TestInstanceFleet) {
  const events = own(fleet);
  const ejected = events.find(isOf('ejected'));
  const restored = events.findIndex(isOf('restored'));
  // The end of the probe is reported just before the restoration.
  const attempts = events.slice(0, restored).filter((event) => event.type === 'attempt-ended');
  const begun = attempts.filter(({ atMs, latencyMs }) => atMs - latencyMs > (ejected?.atMs ?? 0));
  return { story: storyOf(fleet), attemptsWhileOut: begun.map(({ by, result }) => `${by}: ${result}`) };
}

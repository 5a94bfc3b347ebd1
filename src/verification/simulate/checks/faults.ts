import type { Baselines } from '../observation/baselines.ts';
import {
  type ComparisonScope,
  formatSideEffectLine,
  type ObservedSideEffect,
  symmetricDifferenceOf,
  type TrialComparator,
  wildcardValue,
} from '../observation/comparison.ts';
import { limits } from '../observation/limits.ts';
import {
  multisetDifference,
  pointsAroundFault,
  type TrialObservation,
  type VisitedFaultPoint,
} from '../observation/observation.ts';
import type { ExploredSystemState } from '../observation/state.ts';
import { isDeadlineExpiryCall } from '../observation/timers.ts';
import type { ExplorationTrial, FaultInjector } from '../observation/trial.ts';
import type { CheckViolation } from '../observation/violation.ts';
import {
  type CallInterruptionFault,
  type CheckOutcome,
  type ComparedTrial,
  faultTexts,
  isOutsideFault,
} from '../observation/violation.ts';
import { nameHas } from '../primitives/names.ts';
import { isApplicationCommit, isBackgroundWorkCommit } from '../primitives/points.ts';
import { stringifyLeniently } from '../primitives/values.ts';
import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../run/call.ts';
import { clockAdvanceTimerName } from '../stores/tables/platform-work.ts';
import { differingTables, type ExplorationCheck, holding, unfinishedWorkViolation } from './check.ts';
import { lostRequestsOf, presumedRepeatViolation, repeatedRequestViolation } from './external-requests.ts';
import { heldLockViolation, missingExpiryViolation } from './leftovers.ts';
import { abandonedWrites, misjudgedOutcome } from './outside-failures.ts';

/** Checks that a briefly stalled call has its usual effect, unless it reports a failure to its caller. */
export const stalledCallCheck =
  (call: SimulatedCall, point: VisitedFaultPoint): ExplorationCheck =>
  async (state) => {
    const { comparison } = state;
    const alone = await state.serial(call);
    const found = await state.observe((trial) => {
      const stallMs = point.isAfterResponse && point.job === undefined ? trial.stallMs : limits.stallMs;
      trial.plan(point, (process, { label }) => {
        trial.tell(process, `stalls ${call.operation.name} for ${stallMs / 1_000} s ${label}`);
        return trial.sleep(stallMs);
      });
      return trial.call(call);
    });
    if (found.struck === undefined || !found.replies.every(isSuccessReply)) return undefined;

    const stalled = { calls: [call], found, interference: { kind: 'stall', call } } as const;
    if (found.unfinished.length > 0) return unfinishedWorkViolation(stalled);
    if (comparison.isSame(found, alone)) return undefined;

    const { job, tables } = found.struck;
    const otherJobs = found.points
      .filter(({ isDuringHold }) => isDuringHold)
      .flatMap((each) => each.job ?? []);
    if (job !== undefined && otherJobs.length > 0) {
      return {
        ...stalled,
        kind: 'overtaken-by-work',
        check: 'race',
        subject: job,
        heldAt: tables,
        interference: holding(job, [...new Set(otherJobs)]),
        baselines: { oneAtATime: alone },
      };
    }
    return {
      ...stalled,
      kind: 'changed-by-stall',
      check: 'stall',
      subject: call.operation.name,
      baselines: { noStall: alone },
    };
  };

/**
 * Checks that after a fault, recovery and a retry, the tables match those from running the call once or
 * twice.
 */
export const faultRecoveryCheck =
  (interruption: CallInterruptionFault): ExplorationCheck =>
  (state) => {
    // No caller waits for background work, so it gets as long as a timer does.
    const waitsMs = interruption.point.isAfterResponse
      ? [...limits.patienceMs, limits.reclaimMs]
      : limits.patienceMs;
    return recover(state, interruption, state.mode.isHasty ? [0] : waitsMs);
  };

async function* recover(
  state: ExploredSystemState,
  interruption: CallInterruptionFault,
  [waitMs = 0, ...longerMs]: readonly number[],
  beforeWait?: CheckViolation,
): AsyncIterable<CheckOutcome> {
  for (const violation of await interrupt(state, interruption, waitMs, beforeWait)) {
    if (violation === undefined) continue;

    const mayHeal =
      longerMs.length > 0 && !['background', 'duplicate-effect', 'held-lock'].includes(violation.check);
    const waitLonger = () => recover(state, interruption, longerMs, beforeWait ?? violation);
    yield mayHeal ? { kind: 'provisional', violation, waitLonger } : violation;
  }
}

const writesOf = (points: readonly VisitedFaultPoint[]): VisitedFaultPoint[] =>
  points.filter(isApplicationCommit);

export function disturbanceOf(
  trial: ExplorationTrial,
  { call, fault }: CallInterruptionFault,
): FaultInjector {
  return (process, { label }) => {
    if (fault !== 'crash' && fault !== 'caller') {
      trial.tell(process, `${faultTexts[fault]} ${label}`);
      trial.run.world.forcedFailure = fault;
      return undefined;
    }

    const victim = (fault === 'caller' && trial.run.instanceOf(call.operation.service, 0)) || process;
    return trial.sleep(limits.crashDelayMs).then(() => {
      trial.tell(victim, `crashes ${label}`);
      victim.crash();
    });
  };
}

async function interrupt(
  state: ExploredSystemState,
  interruption: CallInterruptionFault,
  waitMs: number,
  beforeWait: ComparedTrial | undefined,
): Promise<(CheckViolation | undefined)[]> {
  const { comparison } = state;
  const { call, point, fault } = interruption;
  const found = await state.observe(async (trial) => {
    trial.plan(point, disturbanceOf(trial, interruption));
    const reply = await trial.call(call);
    await trial.wait(waitMs);
    if (isReplyOutcomeUnknown(reply)) await trial.call(call, 1);
  });
  if (found.struck === undefined) return [];

  const isRetried = found.replies.length > 1;
  const isOutside = isOutsideFault(fault);
  const interference = { ...interruption, kind: 'fault', beforeWait } as const;
  const calls = isRetried ? [call, call] : [call];
  if (found.unfinished.length > 0) return [unfinishedWorkViolation({ found, calls, interference })];

  const once = await state.serial(call, waitMs);
  const baselines: Baselines = { once };
  if (isRetried) baselines.twice = await state.serial(call, waitMs, [call, 1]);
  if (isRetried && waitMs > 0) baselines.later = await state.serial(waitMs, call);
  const violation = { subject: call.operation.name, interference, calls, found, baselines };
  const findMissingExpiry = (): CheckViolation | undefined =>
    missingExpiryViolation(comparison, { ...violation, check: 'crash' }, Object.values(baselines));
  if (interruption.concernsOnlyExpiry) return [findMissingExpiry()];

  const failure = { ...interruption, waitMs, once, violation };
  const misjudged = await misjudgedOutcome(state, failure);
  const heldLock = heldLockViolation(violation, Object.values(baselines));

  const differsIn = (scope: ComparisonScope): boolean =>
    differingTables(comparison, found, baselines, scope, 'rows').length > 0;
  if (isOutside && differsIn('core')) {
    return [
      fault === '500' ? abandonedWrites(comparison, failure, await state.serial()) : misjudged,
      heldLock,
    ];
  }

  // A caller that was told that the call failed or is pending does not expect its full effect.
  if (!isRetried && comparison.response(call, found) !== comparison.response(call, once))
    return [misjudged, heldLock];

  if (!isOutside && differsIn('work'))
    Object.assign(baselines, await restartControls(state, interruption, found, waitMs));

  // An application that sees an outside request fail may keep a key on purpose.
  const missingExpiry = isOutside ? undefined : findMissingExpiry();
  const differences = differencesAfterRecovery(comparison, interruption, violation, once);
  return [...differences, misjudged, heldLock, missingExpiry];
}

/** Control runs that restart an instance before or after the completed call, if its start may write. */
async function restartControls(
  state: ExploredSystemState,
  { call, point, fault }: CallInterruptionFault,
  found: TrialObservation,
  waitMs: number,
): Promise<Baselines> {
  const { replies, story } = found;
  const { later } = pointsAroundFault(found);
  const hasRestarted = story.some(({ text }) => text === 'restarts');
  if (!hasRestarted || !writesOf(later).some(({ callCount }) => callCount === 1)) return {};

  // The runs are the same for each fault point of a call, and each costs a restart.
  const service = fault === 'caller' ? call.operation.service : point.service;
  const subject = stringifyLeniently([{ ...call, operation: call.operation.name }, service, waitMs]);
  const around = (isSentBefore: boolean, isSentAfter: boolean, round = 0): Promise<TrialObservation> =>
    state.observeOnce(async (trial) => {
      if (isSentBefore) await trial.call(call);
      await trial.restart(service);
      await trial.wait(waitMs);
      if (isSentAfter) await trial.call(call, 1);
    }, `restart ${subject} ${isSentBefore} ${isSentAfter} ${round}`);

  // Two equal runs show which of the values that a start writes are arbitrary.
  const before = await around(true, false);
  state.comparison.learn([call], before, await around(true, false, 1));

  if (replies.length <= 1) return { beforeRestart: before };
  return {
    beforeRestart: before,
    afterRestart: await around(false, true),
    aroundRestart: await around(true, true),
  };
}

/** Compares the rows and the requests of a call that has recovered. */
function differencesAfterRecovery(
  comparison: TrialComparator,
  { call, fault }: CallInterruptionFault,
  violation: ComparedTrial,
  once: TrialObservation,
): (CheckViolation | undefined)[] {
  const { found, baselines } = violation;
  const isOutside = isOutsideFault(fault);
  const matchesIn = (scope: ComparisonScope): TrialObservation[] =>
    Object.values(baselines).filter(
      (each) =>
        symmetricDifferenceOf(comparison.rows(found, scope), comparison.rows(each, scope)).length === 0,
    );
  const matches = matchesIn('core');
  const crash = { ...violation, check: 'crash' } as const;

  const losses = matches.map((other) => lostWorkOf(comparison, found, other, once));
  if (losses.every((loss) => loss === 'job' || loss === 'request')) {
    if (isOutside) return [];
    if (losses.includes('job')) return [{ ...crash, kind: 'lost-job' }];

    const lostRequests = matches.flatMap((other) => lostRequestsOf(comparison, found, other));
    return [{ ...crash, kind: 'partial-effect', lostRequests, isDueLater: isDeadlineExpiryCall(call) }];
  }

  // If there was no retry and no earlier commit, only a rerun of the transaction can have repeated the
  // request.
  const { earlier } = pointsAroundFault(found);
  const isInTransaction =
    fault === 'rollback' && found.replies.length === 1 && !earlier.some(({ kind }) => kind === 'commit');
  const repeated =
    repeatedRequestViolation(comparison, violation, matches, isInTransaction) ??
    presumedRepeatViolation(violation);
  if (isOutside) return [repeated];
  if (matchesIn('all').length === 0) return [repeated, { ...crash, kind: 'partial-bookkeeping' }];

  if (losses.includes(undefined)) return [repeated];
  return [repeated, { ...crash, kind: 'lost-message', hosts: once.outside.map(({ host }) => host) }];
}

/**
 * Whether a request to an external API is sent by background work, which shows as one earlier commit that
 * enqueues the work and another that claims it.
 */
function sendsInBackground({ points }: TrialObservation): boolean {
  const earlier = points.slice(0, points.findLastIndex(({ kind }) => kind === 'request') + 1);
  return earlier.filter((point) => point.phase === 'after' && isBackgroundWorkCommit(point)).length > 1;
}

/**
 * Returns what a trial lacks of the delayed jobs and outside requests of a run without faults. If the call
 * ran twice, its handler may send a request only once, provided that the request refers to no new row.
 */
function lostWorkOf(
  comparison: TrialComparator,
  found: TrialObservation,
  other: TrialObservation,
  once: TrialObservation,
): 'job' | 'request' | 'message' | undefined {
  if (multisetDifference(other.timers, found.timers).some((timer) => timer !== clockAdvanceTimerName))
    return 'job';

  const requests = comparison.requests(found);
  const lines = new Set(requests.map(formatSideEffectLine));
  const lost = multisetDifference(comparison.requests(other), requests, formatSideEffectLine);
  if (lost.some((request) => !lines.has(formatSideEffectLine(request)) || sendsInBackground(once)))
    return 'request';

  const aboutNewRows = lost.filter(({ cells }) => cells.some((cell) => cell.endsWith(`=${wildcardValue}`)));
  if (aboutNewRows.length === 0) return undefined;

  const isMessage = ({ table, cells }: ObservedSideEffect): boolean =>
    nameHas(`${table} ${cells[0]}`, 'message', 'tracking', 'event');
  return aboutNewRows.every(isMessage) ? 'message' : 'request';
}

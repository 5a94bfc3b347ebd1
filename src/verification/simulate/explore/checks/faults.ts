import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../../calls/call.ts';
import { jsonLeavesOf } from '../../calls/values.ts';
import { describeFaultPoint, isApplicationCommit, isBackgroundWorkCommit } from '../../points.ts';
import { clockAdvanceTimerName } from '../../tables/platform-work.ts';
import {
  formatSideEffectLine,
  type ObservedSideEffect,
  symmetricDifferenceOf,
  type TrialComparator,
  wildcardValue,
} from '../comparison.ts';
import { limits } from '../limits.ts';
import { multisetDifference, type TrialObservation, type VisitedFaultPoint } from '../observation.ts';
import type { ExploredSystemState } from '../state.ts';
import type { ExplorationTrial, FaultInjector } from '../trial.ts';
import {
  type AllowedTrialResults,
  type CheckViolation,
  callDisplayName,
  describeFaultLocation,
  differingTables,
  type ExplorationCheck,
  unfinishedWorkViolation,
} from './check.ts';
import {
  messageSendingTargetPattern,
  moneyMovingRequestPattern,
  repeatedRequestViolation,
  trackingTargetPattern,
} from './external-requests.ts';

const lenient = { ignoresCounters: true };

/** Checks that a briefly stalled call has its usual effect, unless it reports a failure to its caller. */
export const stalledCallCheck =
  (call: SimulatedCall, point: VisitedFaultPoint): ExplorationCheck =>
  async (state) => {
    const { comparison } = state;
    const alone = await state.serial(call);
    const found = await state.observe((trial) => {
      trial.plan(point, (process, { label }) => {
        trial.tell(process, `stalls ${call.operation.name} for ${limits.stallMs / 1_000} s ${label}`);
        return trial.sleep(limits.stallMs);
      });
      return trial.call(call);
    });
    if (found.struck === undefined || !found.replies.every(isSuccessReply)) return undefined;

    const title = `${callDisplayName(call)} stalled ${describeFaultLocation(found)}`;
    if (found.unfinished.length > 0) return unfinishedWorkViolation(found, [call], title);
    if (comparison.isSame(found, alone, lenient)) return undefined;

    const { job, tables } = found.struck;
    if (job !== undefined && found.points.some((each) => each.job !== undefined && each.isDuringHold)) {
      return {
        check: 'race',
        subject: `${job} ${tables}`,
        title: `Other jobs ran while ${job} was held ${describeFaultLocation(found, false)}`,
        calls: [call],
        found,
        allowed: [['one job at a time', alone]],
      };
    }
    return {
      check: 'stall',
      subject: call.operation.name,
      title: `${title}, and its effect changed`,
      calls: [call],
      found,
      allowed: [['no stall', alone]],
    };
  };

/** A fault that interrupts a call. The caller retries the call if it cannot tell the outcome. */
export interface CallInterruptionFault {
  readonly call: SimulatedCall;
  readonly point: VisitedFaultPoint;
  /**
   * The kind of fault. `caller` crashes the instance that received the call while it is waiting for another
   * service.
   */
  readonly fault: 'crash' | 'caller' | 'rollback' | 'lost' | '500';
}

const faultTexts = {
  crash: 'crashed',
  caller: 'crashed',
  rollback: 'had its transaction rolled back',
  lost: 'lost the response',
  500: 'was refused with 500',
} as const;

/**
 * Checks that after a fault, recovery and a retry, the tables match those from running the call once or
 * twice.
 */
export const faultRecoveryCheck =
  (interruption: CallInterruptionFault): ExplorationCheck =>
  async (state) => {
    const { comparison } = state;
    let first: CheckViolation | undefined;
    let last: CheckViolation | undefined;

    for (const waitMs of state.mode.isHasty ? [0] : limits.patienceMs) {
      last = await interrupt(state, interruption, waitMs);
      first ??= last;
      if (last === undefined || last.check === 'repeated-request') return last;
      if (last.check === 'background' || last.check === 'duplicate-effect') return last;
    }
    if (first === undefined || last === undefined) return undefined;

    return wasSwept(comparison, first, last) ? { ...last, check: 'residue' } : first;
  };

/**
 * Whether a cleanup job has handled the leftover rows and no row is missing. If so, the application recovers
 * from this failure by design.
 */
function wasSwept(comparison: TrialComparator, early: CheckViolation, late: CheckViolation): boolean {
  const earlyRows = comparison.rows(early.found, lenient);
  const lateRows = comparison.rows(late.found, lenient);
  const once = late.allowed[0]?.[1];
  const missing = once
    ? multisetDifference(comparison.rows(once, lenient), lateRows, formatSideEffectLine)
    : [];

  const hasWrittenMore = writeCountOf(late) > writeCountOf(early);
  return missing.length === 0 && hasWrittenMore && symmetricDifferenceOf(earlyRows, lateRows).length > 0;
}

const writesOf = (points: readonly VisitedFaultPoint[]): VisitedFaultPoint[] =>
  points.filter(isApplicationCommit);

/** How many more writes the trial with an injected fault had than one run of the call without faults. */
const writeCountOf = ({ found, allowed }: CheckViolation): number =>
  writesOf(found.points).length - writesOf(allowed[0]?.[1].points ?? []).length;

function disturbanceOf(trial: ExplorationTrial, { call, fault }: CallInterruptionFault): FaultInjector {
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
): Promise<CheckViolation | undefined> {
  const { comparison } = state;
  const { call, point, fault } = interruption;
  const found = await state.observe(async (trial) => {
    trial.plan(point, disturbanceOf(trial, interruption));
    const reply = await trial.call(call);
    await trial.wait(waitMs);
    if (isReplyOutcomeUnknown(reply)) await trial.call(call, 1);
  });
  if (found.struck === undefined) return undefined;

  const isRetried = found.replies.length > 1;
  const isOutside = fault === 'lost' || fault === '500';
  const place = isOutside
    ? describeFaultLocation(found).replace(/^\w+/, 'in')
    : describeFaultLocation(found);
  const retry = isRetried ? ', and was sent again' : '';
  const title = `${callDisplayName(call)} ${faultTexts[fault]} ${place}${retry}`;
  const calls = isRetried ? [call, call] : [call];
  if (found.unfinished.length > 0) return unfinishedWorkViolation(found, calls, title);

  const once = await state.serial(call, waitMs);
  const allowed: AllowedTrialResults[number][] = [['running it once', once]];
  if (isRetried) allowed.push(['running it twice', await state.serial(call, waitMs, [call, 1])]);
  if (isRetried && waitMs > 0) allowed.push(['running it later', await state.serial(waitMs, call)]);
  const violation = { subject: call.operation.name, title, calls, found, allowed };

  if (fault === 'lost' && (await isTakenForRefusal(state, interruption, waitMs, found, once)))
    return { ...violation, check: 'unknown-outcome', title: `${title}, and took that for a refusal` };

  const matches = allowed.filter(
    (each) => differingTables(comparison, found, [each], lenient, 'rows').length === 0,
  );
  if (fault === '500' && isTakenForSuccess(comparison, call, found, once))
    return { ...violation, check: 'outside', title: `${title}, and took that for a success` };

  if (isOutside && matches.length === 0) {
    const hasLeftRows = fault === '500' && isAbandoned(comparison, found);
    return hasLeftRows ? { ...violation, check: 'outside' } : undefined;
  }

  // A caller that was told that the call failed or is pending does not expect its full effect.
  if (!isRetried && comparison.response(call, found) !== comparison.response(call, once)) return undefined;

  if (!matches.some(([, other]) => isComplete(comparison, found, other, once)))
    return isOutside ? undefined : { ...violation, check: 'crash' };

  // If there was no retry and no earlier commit, only a rerun of the transaction can have repeated the
  // request.
  const earlier = found.points.slice(0, found.points.indexOf(found.struck));
  const isInTransaction =
    fault === 'rollback' && !isRetried && !earlier.some(({ kind }) => kind === 'commit');
  return repeatedRequestViolation(comparison, violation, matches, isInTransaction);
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
 * Whether a trial has all the delayed jobs and external API requests of a run without faults. If the call ran
 * twice, its handler may still send a request only once, provided that the request is a best-effort message
 * or refers to no new row.
 */
function isComplete(
  comparison: TrialComparator,
  found: TrialObservation,
  other: TrialObservation,
  once: TrialObservation,
): boolean {
  const requests = comparison.requests(found);
  const lines = new Set(requests.map(formatSideEffectLine));
  const isExcused = (request: ObservedSideEffect): boolean => {
    const target = `${request.table} ${request.cells[0]}`;
    const isBestEffort = messageSendingTargetPattern.test(target) || trackingTargetPattern.test(target);
    const namesNewRow = request.cells.some((cell) => cell.endsWith(`=${wildcardValue}`));
    return (
      lines.has(formatSideEffectLine(request)) && !sendsInBackground(once) && (isBestEffort || !namesNewRow)
    );
  };

  return (
    multisetDifference(comparison.requests(other), requests, formatSideEffectLine).every(isExcused) &&
    multisetDifference(other.timers, found.timers).every((timer) => timer === clockAdvanceTimerName)
  );
}

/** Whether a payment has failed, but the application behaves exactly as if it had succeeded. */
function isTakenForSuccess(
  comparison: TrialComparator,
  call: SimulatedCall,
  found: TrialObservation,
  once: TrialObservation,
): boolean {
  const pays = ({ outside }: TrialObservation): boolean =>
    outside.some(({ request }) => moneyMovingRequestPattern.test(request));
  const rows = comparison.rows(once);
  // Report this only if the rows claim success. An application may leave both outcomes pending, for a webhook
  // or a later job to resolve.
  const saysDone = /"(paid|sent|succe|complete|done|refunded|captured|confirmed|settled)/i.test(
    rows
      .filter(({ sign }) => sign === '+')
      .map(formatSideEffectLine)
      .join(),
  );

  return (
    pays(once) &&
    !pays(found) &&
    saysDone &&
    found.timers.length <= once.timers.length &&
    comparison.response(call, found) === comparison.response(call, once) &&
    symmetricDifferenceOf(comparison.rows(found), rows).length === 0
  );
}

/** Whether a payment at an external API succeeded, but the application behaves as if it was declined. */
async function isTakenForRefusal(
  state: ExploredSystemState,
  { call, point }: CallInterruptionFault,
  waitMs: number,
  found: TrialObservation,
  once: TrialObservation,
): Promise<boolean> {
  const { comparison } = state;
  const looksLike = (other: TrialObservation): boolean =>
    comparison.response(call, found) === comparison.response(call, other) &&
    symmetricDifferenceOf(comparison.rows(found, lenient), comparison.rows(other, lenient)).length === 0;
  const payments = found.outside.filter(({ request }) => moneyMovingRequestPattern.test(request));
  const isLastWord = payments.length === 1 && payments[0] === found.outside.at(-1);
  if (!isLastWord || found.replies.length > 1 || looksLike(once)) return false;

  const declined = await state.observe(async (trial) => {
    trial.plan({ ...point, label: describeFaultPoint({ ...point, phase: 'before' }) }, () => {
      trial.run.world.forcedFailure = '400';
      return undefined;
    });
    await trial.call(call);
    await trial.wait(waitMs);
  });
  // Report this only if the application claims a failure. It may treat both outcomes as pending, for a person
  // or a webhook to resolve.
  const saysFailed = /fail|declin|reject|refus|cancel/i.test(
    jsonLeavesOf([found.replies, found.added])
      .map(({ value }) => value)
      .join(),
  );
  return saysFailed && looksLike(declined);
}

/** Whether a call failed permanently, and the rows that it had already written were never cleaned up. */
function isAbandoned(comparison: TrialComparator, found: TrialObservation): boolean {
  const { points, struck, replies } = found;
  const isRefused = replies.length === 1 && !replies.some(isSuccessReply);
  const laterWrites = writesOf(points.slice(points.indexOf(struck as VisitedFaultPoint)));
  return isRefused && laterWrites.length === 0 && comparison.rows(found, lenient).length > 0;
}

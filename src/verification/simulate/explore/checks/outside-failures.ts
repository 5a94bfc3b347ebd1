// Checks of how a call understands an outside request that failed, or whose response was lost.

import { isSuccessReply, type SimulatedCall } from '../../calls/call.ts';
import { jsonLeavesOf } from '../../calls/values.ts';
import { nameHas } from '../../names.ts';
import { describeFaultPoint, isApplicationCommit } from '../../points.ts';
import { symmetricDifferenceOf, type TrialComparator } from '../comparison.ts';
import { pointsAroundFault, type TrialObservation, type VisitedFaultPoint } from '../observation.ts';
import type { ExploredSystemState } from '../state.ts';
import type { CheckViolation } from '../violation.ts';
import { isPaymentRequest } from './external-requests.ts';

/** A trial in which an outside request of `call` failed at `point`, and the same call without that fault. */
export interface OutsideFailure {
  readonly call: SimulatedCall;
  readonly point: VisitedFaultPoint;
  readonly waitMs: number;
  readonly once: TrialObservation;
  readonly violation: Omit<CheckViolation, 'check'>;
}

const textIn = (data: unknown): string =>
  jsonLeavesOf(data)
    .map(({ value }) => value)
    .join();

const looksLike = (
  comparison: TrialComparator,
  { call, violation: { found } }: OutsideFailure,
  other: TrialObservation,
): boolean =>
  comparison.response(call, found) === comparison.response(call, other) &&
  symmetricDifferenceOf(comparison.rows(found, 'core'), comparison.rows(other, 'core')).length === 0;

function hasWrittenSince({ usage }: TrialComparator, found: TrialObservation): boolean {
  const { later } = pointsAroundFault(found);
  return later.some(
    (point) => isApplicationCommit(point) && !point.tables.every((table) => usage.isRequestLog(table)),
  );
}

/** Reports a request that failed, while the application behaves exactly as if it had succeeded. */
export function takenForSuccess(
  comparison: TrialComparator,
  failure: OutsideFailure,
): CheckViolation | undefined {
  const { point, once, violation } = failure;
  const { found } = violation;
  const isLost =
    comparison.requests(found).length < comparison.requests(once).length &&
    found.timers.length <= once.timers.length;
  const hasNoticed = symmetricDifferenceOf(comparison.rows(found), comparison.rows(once)).length > 0;
  if (!isLost || hasNoticed || !looksLike(comparison, failure, once)) return undefined;

  // An application may leave both outcomes pending, for a webhook or a later job to resolve.
  const stored = textIn(once.added);
  const claimsSuccess =
    nameHas(stored, 'done') || (hasWrittenSince(comparison, found) && !nameHas(stored, 'pending'));
  const isCertain = isPaymentRequest(point.detail ?? '') && claimsSuccess;
  return {
    ...violation,
    check: 'outside',
    title: `${violation.title}, and took that for a success`,
    allowed: [],
    hosts: point.tables,
    doubt: isCertain
      ? undefined
      : `A failed request to ${point.tables} goes unnoticed, which is right only if it may be lost`,
  };
}

/** Reports a request that was carried out, while the application behaves as if it was declined. */
export async function takenForRefusal(
  state: ExploredSystemState,
  failure: OutsideFailure,
): Promise<CheckViolation | undefined> {
  const { call, point, waitMs, once, violation } = failure;
  const { found } = violation;
  const request = found.struck?.detail ?? '';
  const sent = found.outside.filter((effect) => found.aliases.toActual(effect.request).startsWith(request));
  const isLastWord = sent.length === 1 && sent[0] === found.outside.at(-1);
  if (!isLastWord || found.replies.length > 1 || looksLike(state.comparison, failure, once))
    return undefined;

  const declined = await state.observe(async (trial) => {
    trial.plan({ ...point, label: describeFaultPoint({ ...point, phase: 'before' }) }, () => {
      trial.run.world.forcedFailure = '400';
      return undefined;
    });
    await trial.call(call);
    await trial.wait(waitMs);
  });
  if (!looksLike(state.comparison, failure, declined)) return undefined;

  const isCertain = isPaymentRequest(request) && nameHas(textIn([found.replies, found.added]), 'failed');
  return {
    ...violation,
    check: 'unknown-outcome',
    title: `${violation.title}, and took that for a refusal`,
    hosts: point.tables,
    doubt: isCertain
      ? undefined
      : `A lost response from ${point.tables} is treated like a refusal, so something must resolve it later`,
  };
}

/** Reports a call that failed for good, and never cleaned up the rows that it had already written. */
export function abandonedWrites(
  comparison: TrialComparator,
  { violation }: OutsideFailure,
  untouched: TrialObservation,
): CheckViolation | undefined {
  const { found } = violation;
  const isRefused = found.replies.length === 1 && !found.replies.some(isSuccessReply);
  if (!isRefused || hasWrittenSince(comparison, found) || comparison.rows(found).length === 0)
    return undefined;

  const allowed = [...violation.allowed, ['not running it', untouched] as const];
  return { ...violation, check: 'outside', allowed, disturbance: 'attempt' };
}

// Chooses the stalls and the faults for a call.

import { faultRecoveryCheck, stalledCallCheck } from '../checks/faults.ts';
import { idempotencyCheck } from '../checks/undisturbed.ts';
import { mayDeliverEvent } from '../checks/webhooks.ts';
import {
  type CandidateCall,
  faultKindOfInterruption,
  injectableFaultsOf,
  interleavingPointsOf,
} from '../observation/candidate.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation/observation.ts';
import { isBackgroundWorkCommit } from '../primitives/points.ts';
import { isSuccessReply } from '../run/call.ts';
import { detectBestEffortWrites } from './control-runs.ts';
import type { Stage } from './stage.ts';

export async function stall(stage: Stage, { call, alone }: CandidateCall): Promise<void> {
  const gaps = stage.allows('pause') ? interleavingPointsOf(alone) : [];
  // Requests to external APIs are not stalled, because a slow external API may legitimately trigger the
  // application's own timeout.
  const points = gaps.filter(({ kind }) => kind !== 'request');
  const stallAt = async (some: readonly VisitedFaultPoint[]): Promise<void> => {
    for (const point of some) await stage.disturb(stalledCallCheck(call, point), point, call);
  };

  const first = points.filter(({ kind }) => !stage.isBroadFirst || kind === 'commit');
  const rest = points.filter((point) => !first.includes(point));
  await stallAt(first);
  if (rest.length > 0) stage.postpone(() => stallAt(rest));
}

export async function interrupt(stage: Stage, candidate: CandidateCall): Promise<void> {
  const { call, alone } = candidate;
  const { isIdempotent, method } = call.operation;
  const isAcceptedWrite = method !== 'GET' && alone.replies.every(isSuccessReply);
  const mayBeRepeated = isIdempotent || mayDeliverEvent(call, alone);
  if (isAcceptedWrite && mayBeRepeated) await stage.run(idempotencyCheck(call), call);

  if (stage.allows('crash') || stage.allows('commit')) await detectBestEffortWrites(stage, candidate);
  for (const interruption of injectableFaultsOf(candidate)) {
    const kind = faultKindOfInterruption[interruption.fault];
    if (!stage.allows(kind)) continue;
    await stage.disturb(faultRecoveryCheck(interruption), interruption.point, call);
  }
}

/** Whether a point follows the write of an expiring key, whose expiry may come from a later command. */
function mayPrecedeExpiry(point: VisitedFaultPoint, { points, keys }: TrialObservation): boolean {
  const isExpiring = keys.some(({ name, expires }) => expires && name === point.key);
  if (!isExpiring || isBackgroundWorkCommit(point)) return false;

  // A command that only sets an expiry has no key.
  return points
    .slice(points.indexOf(point) + 1)
    .filter(({ kind, tables }) => kind === 'commit' && tables.some((table) => point.tables.includes(table)))
    .some(({ key }) => key === undefined || key === point.key);
}

/** Crashes a call that changes nothing but expiring keys, between the write of a key and its expiry. */
export async function interruptBeforeExpiry(stage: Stage, candidate: CandidateCall): Promise<void> {
  const { call, alone, behaviour } = candidate;
  const { coverage, isAimedAt } = stage.search;
  if (call.operation.isTimer || !isAimedAt(call.operation.name) || !stage.allows('crash')) return;

  for (const interruption of injectableFaultsOf(candidate)) {
    const { fault, point } = interruption;
    if (fault !== 'crash' || !mayPrecedeExpiry(point, alone)) continue;
    if (!coverage.isDue(`expiry ${behaviour} ${point.label} ${point.visit}`, 1)) continue;

    await stage.disturb(faultRecoveryCheck({ ...interruption, concernsOnlyExpiry: true }), point, call);
  }
}

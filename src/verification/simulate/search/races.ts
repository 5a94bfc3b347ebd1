// Chooses the pairs of calls to race, and the points at which to hold them.

import { raceChecksAgainstBatchCall } from '../checks/batches.ts';
import { didOnlySecondCallReturn500, serializabilityCheck } from '../checks/race.ts';
import { clockSkewCheck, lateDuplicateCheck, noServerErrorCheck } from '../checks/undisturbed.ts';
import { mayDeliverEvent, webhookOrderCheck } from '../checks/webhooks.ts';
import { findingId } from '../findings/finding.ts';
import {
  type CandidateCall,
  canCallsInterfere,
  consumerStartFaultPoints,
  executionSignatureOf,
  interleavingPointsOf,
  isClockAdvancingCall,
  lastChecksOf,
  sharedFieldsOf,
  writesAnyTable,
} from '../observation/candidate.ts';
import { limits } from '../observation/limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation/observation.ts';
import { isDeadlineExpiryCall } from '../observation/timers.ts';
import { isThrottledReply } from '../observation/wear.ts';
import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../run/call.ts';
import { mayCallsConflictOnTables, mayShareProcess, sharedIdFieldsOf } from './conflicts.ts';
import type { Stage } from './stage.ts';

/** How two calls affect each other when they run one at a time. */
interface Interaction {
  /** A deduplication key, equal for pairs of calls that behave alike. */
  readonly key: string;
  readonly commutes: boolean;
}

/** A key that is equal for pairs whose calls take the same paths and share the same fields. */
function pairKindOf(first: CandidateCall, second: CandidateCall): string {
  const held = first.call;
  const other = second.call;
  const overlap = sharedFieldsOf(held, other);
  const isMirrored = held.operation === other.operation && held.isMirror !== other.isMirror;
  return [first.behaviour, second.behaviour, overlap, isMirrored, held.variation, other.variation].join(
    ' | ',
  );
}

/** Races two calls. Where trials are costly, a kind of pair that has already raced waits for the end. */
export async function racePair(stage: Stage, first: CandidateCall, second: CandidateCall): Promise<void> {
  const mayWait = stage.isBroadFirst && !stage.search.coverage.isDue(`met ${pairKindOf(first, second)}`, 1);
  if (mayWait) stage.postpone(() => racePairNow(stage, first, second));
  else await racePairNow(stage, first, second);
}

/** Holds the first call at each of its points while the second runs, unless enough such pairs have raced. */
async function racePairNow(stage: Stage, first: CandidateCall, second: CandidateCall): Promise<void> {
  const { coverage } = stage.search;
  const held = first.call;
  const other = second.call;

  if (coverage.perishable.has(held.operation.name)) await racePastDeadline(stage, first, second);
  if (!mayCallsConflictOnTables(first, second)) return raceUnrelated(stage, first, second);

  const kind = pairKindOf(first, second);
  if (second.isWriter && first !== second && coverage.isAnyDue(`order ${kind}`, ['', ...second.labels]))
    await reorder(stage, first, other);

  const points = [
    ...interleavingPointsOf(first.alone).toReversed(),
    ...consumerStartFaultPoints(first.alone),
    ...first.alone.uncommitted.slice(0, limits.uncommittedPointsMax),
  ];
  const interaction = points.length > 0 ? await newInteraction(stage, first, second, kind) : undefined;
  if (interaction === undefined) return;

  const early = stage.isBroadFirst ? promisingPointsOf(stage, first, second, points) : points;
  const late = points.filter((point) => !early.includes(point));
  await race(stage, first, second, early, interaction);
  if (late.length > 0) stage.postpone(() => race(stage, first, second, late, interaction));
}

/**
 * Requests that share no table may still share a connection, on which one ends the other's transaction. So
 * they meet once in one process, after the first write of that transaction.
 */
async function raceUnrelated(stage: Stage, first: CandidateCall, second: CandidateCall): Promise<void> {
  const held = first.call;
  const other = second.call;
  const point = first.alone.uncommitted.find(({ isAfterResponse }) => !isAfterResponse);
  if (point === undefined || other.operation.method === 'GET' || !mayShareProcess(held, other)) return;
  if (!stage.search.coverage.isDue(`unrelated ${held.operation.name} ${second.behaviour}`, 1)) return;

  const race = { held, other, point, instance: 0, mayStall: false, attempts: 1 };
  await stage.disturb(serializabilityCheck(race), point, held, other);
}

/**
 * Returns the points of expected findings, the last checks before a write, and a sample of the points at
 * tables that the other call writes.
 */
function promisingPointsOf(
  { search }: Stage,
  held: CandidateCall,
  other: CandidateCall,
  points: readonly VisitedFaultPoint[],
): VisitedFaultPoint[] {
  const expected = points.filter(({ tables }) =>
    search.findings.isExpected(findingId('race', `${held.call.operation.name} ${tables}`)),
  );
  const lastChecks = lastChecksOf(held, other).filter((point) => points.includes(point));
  const contended = points.filter(
    ({ kind, tables }) => kind !== 'read' || writesAnyTable(other, new Set(tables)),
  );
  const candidates = contended.length > 0 ? contended : points;
  const stride = Math.ceil(candidates.length / limits.firstPointsMax);
  const sample = candidates.filter((_, index) => index % stride === 0);
  return [...new Set([...expected, ...lastChecks.slice(0, limits.firstPointsMax), ...sample])];
}

/** Runs two calls in both orders. Resolves to undefined if enough pairs that behave alike have raced. */
async function newInteraction(
  stage: Stage,
  first: CandidateCall,
  second: CandidateCall,
  kind: string,
): Promise<Interaction | undefined> {
  const { coverage } = stage.search;
  const held = first.call;
  const other = second.call;
  const state = stage.stateFor(held, other);
  const isCostly = state.mode.isFresh || isClockAdvancingCall(held) || isClockAdvancingCall(other);
  const isPromising = second.isWriter && canCallsInterfere(first, second);
  const samples = isPromising && !isCostly ? limits.pairSamples : 1;

  // Also distinguish pairs by the data that their handlers may branch on, because a race may show only in
  // one state of a row, or when one more call would exhaust a quota.
  const labels = [...first.labels, ...second.labels.map((label) => `other ${label}`), eraOf(stage)];
  const amounts = isCostly ? '' : `${first.amounts} ${second.amounts}`;
  const isUnusual =
    isPromising &&
    coverage.isDue(`pair ${kind} ${labels} ${amounts}`, 1) &&
    coverage.isDue(`unusual ${kind}`, isCostly ? limits.pairSamples : limits.circumstanceSamples);
  if (!coverage.isDue(`pair ${kind}`, samples) && !isUnusual) return undefined;

  const forward = await state.serial(held, [other, 1]);
  await stage.checkTransactions(forward);
  const outcome = `pair ${kind} ${executionSignatureOf(forward)}`;
  const hasNewLabel = isPromising && coverage.isAnyDue(outcome, labels);
  if (!coverage.isDue(outcome, samples) && !hasNewLabel) return undefined;

  const isDerived = (held.variation ?? other.variation) !== undefined;
  if (!isDerived) await stage.run(noServerErrorCheck(other, held), held, other);
  const isRefusal = stage.search.source.toleratesServerErrors && didOnlySecondCallReturn500(forward);
  if (forward.replies.some(isReplyOutcomeUnknown) && !isRefusal) {
    const [point] = interleavingPointsOf(first.alone);
    if (point) coverage.noteMiss(held, point, 'the calls fail even one at a time');
    return undefined;
  }
  if (!isDerived && second.isWriter) noteThrottling(stage, held, forward);
  if (!second.isWriter && state.comparison.isSame(forward, first.alone)) return undefined;

  const backward = await state.serial(other, [held, 1]);
  const commutes = state.comparison.isSame(forward, backward);
  const names = `${held.operation.name} ${other.operation.name}`;
  const paths = `race ${names} ${executionSignatureOf(forward)} ${executionSignatureOf(backward)}`;
  coverage.isNew(`${paths} ${commutes}`);

  // If the calls commute, pairs are distinguished only by whether they touch the same row.
  const overlap = sharedFieldsOf(held, other);
  const variant = commutes ? `${first === second} ${sharedIdFieldsOf(held, other)}` : overlap;
  const key = `${paths} ${commutes} ${variant} ${held.variation} ${other.variation}`;
  const rowCount = Math.min(3, Object.values(forward.removed).flat().length);
  const isDue = coverage.isDue(`${key} ${rowCount}`, isPromising && !isCostly ? 2 : 1);
  const isDueForLabel = isPromising && coverage.isAnyDue(`${paths} ${commutes}`, labels);
  return isDue || isDueForLabel ? { key, commutes } : undefined;
}

/**
 * A key that identifies which deadlines have passed. Handlers branch on that, but the rows do not change
 * when a deadline passes.
 */
function eraOf(stage: Stage): string {
  const passed = stage.restored.history.filter(({ call }) => isDeadlineExpiryCall(call));
  return `after ${passed.map(({ call }) => call.operation.name)}`;
}

/** Races a call with the batch job that later processes the rows that such calls write. */
export async function overlapBatch(
  stage: Stage,
  writer: CandidateCall,
  batch: CandidateCall,
  scheduleCount: number,
): Promise<void> {
  for (const { key, point, check } of raceChecksAgainstBatchCall(writer, batch, scheduleCount)) {
    if (!stage.search.coverage.isDue(`batch ${writer.behaviour} ${key}`, 1)) continue;
    await stage.disturb(check, point, writer.call, batch.call);
  }
}

/** Pauses the first call at each fault point in turn and runs the second. */
async function race(
  stage: Stage,
  { call: held }: CandidateCall,
  { call: other }: CandidateCall,
  points: readonly VisitedFaultPoint[],
  { key, commutes }: Interaction,
): Promise<void> {
  const { coverage } = stage.search;
  const mayStall = stage.allows('pause') && held.operation.timer === undefined;

  for (const point of points) {
    const isInConsumer = point.phase === 'before';
    const attempts = isInConsumer && !commutes ? limits.partitionDraws : 1;

    // Two requests are also raced on the same instance, where they may share a variable or a connection.
    const sharesInstance =
      !isInConsumer &&
      mayShareProcess(held, other) &&
      coverage.isDue(`shared ${key} ${point.service} ${point.label} ${point.visit}`, 1);

    for (const instance of sharesInstance ? [1, 0] : [1]) {
      const race = { held, other, point, instance, mayStall: mayStall && !point.isUncommitted, attempts };
      await stage.disturb(serializabilityCheck(race), point, held, other);
    }
  }
}

async function reorder(
  stage: Stage,
  { call: first, alone }: CandidateCall,
  second: SimulatedCall,
): Promise<void> {
  const { name, isIdempotent, method } = first.operation;
  const mayArriveLate =
    isIdempotent &&
    method === 'POST' &&
    sharedFieldsOf(first, second).length > 0 &&
    stage.allows('duplicate');
  if (mayArriveLate) await stage.run(lateDuplicateCheck(first, second), first, second);
  if (name === second.operation.name && mayDeliverEvent(first, alone) && stage.allows('delay'))
    await stage.run(webhookOrderCheck(first, second), first, second);
  if (name === second.operation.name && stage.allows('clock'))
    await stage.run(clockSkewCheck(first, second), first, second);
}

/** Holds a call until what it relies on has expired, so that the other call can take that over. */
async function racePastDeadline(stage: Stage, first: CandidateCall, second: CandidateCall): Promise<void> {
  const { coverage } = stage.search;
  const held = first.call;
  const other = second.call;
  const isShutOut = !second.alone.replies.every(isSuccessReply) && other.operation.method !== 'GET';
  if (!isShutOut || !stage.allows('pause')) return;
  if (!coverage.isDue(`deadline ${first.behaviour} ${second.behaviour} ${other.variation}`, 2)) return;

  const late = await stage.stateFor(held).serial(limits.shortLifeMs, other);
  if (!late.replies.every(isSuccessReply)) return;

  for (const point of interleavingPointsOf(first.alone).toReversed()) {
    const pair = { held, other, point, instance: 1, mayStall: false, attempts: 1, outlastsDeadline: true };
    await stage.disturb(serializabilityCheck(pair), point, held, other);
  }
}

/** Notes a limiter that admits only one of two calls even after a fresh start, so that they cannot race. */
function noteThrottling(
  { search }: Stage,
  { operation: { name } }: SimulatedCall,
  both: TrialObservation,
): void {
  const [, reply] = both.replies;
  if (reply === undefined || !isThrottledReply(reply)) return;

  const hasReadTables = both.points.some(
    ({ callCount, kind, tables }) =>
      callCount === 2 && kind === 'read' && !tables.some((table) => table.startsWith('redis.')),
  );
  if (hasReadTables) return;

  const cause = `A rate limiter refused the call that was to race with ${name} (429).`;
  search.coverage.noteUntested(name, cause, "Raise the limit in the scenario's env.");
}

import {
  gaveWay,
  hasLostOtherCall,
  haveBothWon,
  respondSerially,
  wouldBeSignedOut,
} from '../judgement/race-outcomes.ts';
import type { Baselines } from '../observation/baselines.ts';
import { backgroundPointsOf } from '../observation/candidate.ts';
import { limits } from '../observation/limits.ts';
import type { TrialObservation } from '../observation/observation.ts';
import type { ExploredSystemState } from '../observation/state.ts';
import { isApplicationTimerCall } from '../observation/timers.ts';
import type {
  CheckViolation,
  ComparedTrial,
  ConcurrentCallPair,
  SerialResults,
} from '../observation/violation.ts';
import { isBackgroundWorkCommit, isPlatformTable } from '../primitives/points.ts';
import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../run/call.ts';
import { differingTables, type ExplorationCheck, holding, unfinishedWorkViolation } from './check.ts';
import { presumedRepeatViolation } from './external-requests.ts';
import { heldLockViolation, missingExpiryViolation } from './leftovers.ts';

/** A stall that outlasts typical Redis locks, which commonly expire within 30 s. */
const redisLockStallMs = 31_000;

const redisPoints = ({ points }: TrialObservation): number =>
  points.filter(({ tables }) => tables.some((table) => table.startsWith('redis.'))).length;

/** Some programs respond with 500 when they refuse a call, such as one for a name that is taken. */
export const didOnlySecondCallReturn500 = ({ replies: [first, second] }: TrialObservation): boolean =>
  first !== undefined && isSuccessReply(first) && second?.status === 500;

function isBroken(order: TrialObservation): boolean {
  const hasFailed = order.replies.some(isReplyOutcomeUnknown) && !didOnlySecondCallReturn500(order);
  return hasFailed || order.unfinished.length > 0;
}

/** Checks that two overlapping calls leave the tables as some serial order would, or that one is refused. */
export const serializabilityCheck = (race: ConcurrentCallPair): ExplorationCheck =>
  async function* (state) {
    const { held, other } = race;
    const waitMs = race.outlastsDeadline ? limits.shortLifeMs : 0;
    const serial = {
      heldAlone: await state.serial(held, waitMs),
      otherAlone: await state.serial(waitMs, other),
      heldFirst: await state.serial(held, waitMs, [other, 1]),
      otherFirst: await state.serial(waitMs, other, [held, 1]),
    };
    if (Object.values(serial).some(isBroken)) return;

    const found = await overlap(state, race, serial, waitMs);
    const waitLonger = () => raceBeforeNextRun(state, race, serial);
    for await (const violation of violationsIn(state, race, serial, found, waitMs)) {
      const mayHeal = violation?.check === 'race' && isApplicationTimerCall(held);
      yield mayHeal ? { kind: 'provisional', violation, waitLonger } : violation;
    }
    if (waitMs > 0) return;

    for (let attempt = 1; attempt < race.attempts; attempt++)
      yield* violationsIn(state, race, serial, await overlap(state, race, serial, 0), 0);

    const wasLockedOut =
      !found.replies.every(isSuccessReply) && serial.heldFirst.replies.every(isSuccessReply);
    const hasPolledLock = redisPoints(found) > redisPoints(serial.heldFirst);
    if (!(wasLockedOut || hasPolledLock) || !race.mayStall) return;

    const stallMs = redisPoints(found) > 0 ? redisLockStallMs : limits.leaseStallMs;
    yield* violationsIn(state, race, serial, await overlap(state, race, serial, stallMs), stallMs);
  };

/** Repeats the race of a timer, whose next run may finish what the held run has missed. */
async function* raceBeforeNextRun(
  state: ExploredSystemState,
  race: ConcurrentCallPair,
  { otherAlone }: SerialResults,
): AsyncIterable<CheckViolation | undefined> {
  const { held, other } = race;
  const serial = {
    heldAlone: await state.serial(held, held),
    otherAlone,
    heldFirst: await state.serial(held, [other, 1], held),
    otherFirst: await state.serial(other, [held, 1], held),
  };
  yield* violationsIn(state, race, serial, await overlap(state, race, serial, 0, held), 0);
}

function overlap(
  state: ExploredSystemState,
  race: ConcurrentCallPair,
  { otherAlone }: SerialResults,
  stallMs: number,
  afterwards?: SimulatedCall,
): Promise<TrialObservation> {
  const { held, other, point, instance } = race;
  const hasBackground = other.operation.isTimer || otherAlone.points.some(isBackgroundWorkCommit);
  const areBothInBackground =
    point.isAfterResponse && point.kind === 'read' && backgroundPointsOf(otherAlone).length > 0;

  return state.observe(async (trial) => {
    trial.plan(point, async (process, { label }) => {
      // Roll the transaction back before pausing it, so that it holds no locks. Its retry then acts like a
      // transaction that began late.
      if (point.kind === 'commit' && point.phase === 'before') trial.run.world.forcedFailure = 'rollback';
      trial.tell(process, `holds ${held.operation.name} ${label}`);
      await trial.passTime(stallMs);
      const reply = trial.send(other, instance);
      await (other.operation.isTimer ? reply : Promise.race([reply, trial.sleep(limits.blockedMs)]));
      if (hasBackground) await trial.sleep(limits.blockedMs / 2);
      else if (areBothInBackground) await trial.sleep(trial.quietMs);
      trial.tell(process, `lets ${held.operation.name} go on`);
    });
    await trial.call(held);

    // No response shows the end of a timer's run, so its rest gets as long as a whole run does.
    if (isApplicationTimerCall(held)) await trial.wait(limits.stallMs);
    if (afterwards !== undefined) await trial.call(afterwards);
  });
}

/**
 * In one process, the other call may wait for the held one's mutex or connection, and time out there. It then
 * fails before the hold ends, and later than it responds when it runs alone.
 */
function mayHaveGivenUpWaiting(
  { instance }: ConcurrentCallPair,
  { otherAlone }: SerialResults,
  found: TrialObservation,
): boolean {
  const [, timing] = found.responseTimings;
  if (instance !== 0 || !didOnlySecondCallReturn500(found) || !timing?.isDuringHold) return false;

  const usualMs = otherAlone.responseTimings[0]?.durationMs ?? 0;
  return timing.durationMs > usualMs + limits.quietMs;
}

async function* violationsIn(
  state: ExploredSystemState,
  race: ConcurrentCallPair,
  serial: SerialResults,
  found: TrialObservation,
  stallMs: number,
): AsyncIterable<CheckViolation | undefined> {
  if (found.struck === undefined) return;
  const { comparison } = state;
  const { held, other } = race;
  const calls = [held, other];
  const violation: ComparedTrial = {
    subject: held.operation.name,
    interference: holding(held, [other], stallMs),
    calls,
    found,
    baselines: { heldFirst: serial.heldFirst, otherFirst: serial.otherFirst },
    isInOneProcess: race.instance === 0,
  };

  // A timeout may have been caused by pausing the call, and not by a bug.
  const failed = calls.find((_, index) => found.replies[index]?.status === 500);
  const mayHaveTimedOut =
    stallMs > 0 || race.point.kind === 'request' || mayHaveGivenUpWaiting(race, serial, found);
  if (found.replies.some(isReplyOutcomeUnknown) && (failed === undefined || mayHaveTimedOut)) return;

  yield unfinishedWorkViolation(violation);
  yield await differingRows(state, race, serial, violation, stallMs);

  const undisturbed = Object.values(serial);
  const raced = { ...violation, check: 'race', heldAt: race.point.tables } as const;
  yield heldLockViolation(violation, undisturbed);
  yield missingExpiryViolation(comparison, raced, undisturbed);

  const isUsualRefusal = [serial.heldFirst, serial.otherFirst].some(didOnlySecondCallReturn500);
  if (failed !== undefined && !isUsualRefusal)
    yield { ...violation, kind: 'error-in-race', check: 'error', subject: failed.operation.name };
  if (!wouldBeSignedOut(race, serial) && !respondSerially(comparison, race, serial, found))
    yield { ...violation, kind: 'responses-in-no-order', check: 'responses' };
  yield presumedRepeatViolation(violation);
}

async function differingRows(
  state: ExploredSystemState,
  race: ConcurrentCallPair,
  serial: SerialResults,
  violation: ComparedTrial,
  stallMs: number,
): Promise<CheckViolation | undefined> {
  const { comparison } = state;
  const { held, other, point } = race;
  const { found } = violation;

  const heldGaveWay = gaveWay(comparison, held, found, 0, serial.heldAlone, serial.otherFirst);
  const otherGaveWay = gaveWay(comparison, other, found, 1, serial.otherAlone, serial.heldFirst);
  const isOtherLost = hasLostOtherCall(comparison, serial, found);
  const baselines: Baselines = isOtherLost ? { otherFirst: serial.otherFirst } : { ...violation.baselines };
  const maySkipRun =
    isApplicationTimerCall(other) &&
    !found.points.some((each) => each.isDuringHold && each.kind === 'commit' && each.phase === 'after');
  if (otherGaveWay || maySkipRun) baselines.heldAlone = serial.heldAlone;
  if (heldGaveWay) baselines.otherAlone = serial.otherAlone;
  if (heldGaveWay && otherGaveWay) baselines.neitherCall = await state.serial();

  const differs = (): boolean => differingTables(comparison, found, baselines, 'all').length > 0;
  if (held.operation.movesClock && differs()) baselines.clockFirst = await runBeforeDueWork(state, race);

  const hasTwoWinners = haveBothWon(comparison, race, serial, found);
  if (!differs() && !hasTwoWinners) return undefined;

  const hasLoser = heldGaveWay || otherGaveWay;
  const winner = heldGaveWay ? serial.otherAlone : serial.heldAlone;
  return {
    ...violation,
    kind: 'raced-calls',
    check: 'race',
    baselines,
    // Holdfast's own tables in a consumer's commit differ between SQLite and PostgreSQL.
    heldAt: point.tables.filter((table) => !(point.phase === 'before' && isPlatformTable(table))),
    haveBothWon: hasTwoWinners,
    race: { ...race, serial, stallMs, winner: hasLoser ? winner : undefined },
  };
}

/** The serial order in which the other call already sees the later clock. */
function runBeforeDueWork(
  state: ExploredSystemState,
  { held, other }: ConcurrentCallPair,
): Promise<TrialObservation> {
  return state.observe(async (trial) => {
    const release = trial.holdBackgroundWork();
    await trial.send(held, 0);
    await Promise.race([trial.send(other, 1), trial.sleep(limits.blockedMs)]);
    release();
    await trial.wait(trial.stallMs);
  });
}

import { poolExhaustionCheck, secondConnectionPointOf } from '../checks/pool.ts';
import { pointBeforeUnlockOf, unlockInBusyPoolCheck, unlockMoments } from '../checks/pooled-locks.ts';
import type { CandidateCall } from '../observation/candidate.ts';
import { deadlineTableOf } from '../observation/timers.ts';
import { isBackgroundWorkCommit } from '../primitives/points.ts';
import { type ExecutedCall, isSuccessReply } from '../run/call.ts';
import { overtakeJobs } from './background.ts';
import { compareCachedReads, compareInstances } from './caches.ts';
import { addCandidates } from './control-runs.ts';
import { interrupt, interruptBeforeExpiry, stall } from './faults.ts';
import { overlapBatch, racePair } from './races.ts';
import type { Stage } from './stage.ts';
import { exploreTimers } from './timers.ts';

interface SearchPhase {
  readonly activity: string;
  /** `step` is the call that a script makes at this stage. */
  run(stage: Stage, step?: ExecutedCall): Promise<void>;
}

/**
 * The checks of a stage, those with the best yield first. A script gets each phase at all its stages in turn.
 */
export const searchPhases: readonly SearchPhase[] = [
  { activity: 'racing each write against itself', run: raceLeadingCalls },
  { activity: 'racing the writes against each other', run: raceWithOthers },
  { activity: 'interrupting each write', run: interruptEach },
  { activity: 'checking stalls, caches and background work', run: checkTheRest },
  { activity: 'racing and interrupting the timers', run: exploreTimers },
];

async function stallOnce(stage: Stage, writer: CandidateCall): Promise<void> {
  if (stage.search.coverage.isDue(`stall ${writer.behaviour}`, 1))
    await stage.spendOn(writer.call, () => stall(stage, writer));
}

/** In a script, reads and the calls of other steps wait until each write has raced in its own place. */
const leadingCallsOf = ({ search, targets }: Stage, step: ExecutedCall | undefined): CandidateCall[] =>
  targets.filter(
    ({ call }) =>
      search.source.script === undefined || (call === step?.call && call.operation.method !== 'GET'),
  );

async function raceLeadingCalls(stage: Stage, step?: ExecutedCall): Promise<void> {
  await raceWithThemselves(stage, leadingCallsOf(stage, step));
}

async function raceWithThemselves(stage: Stage, writers: readonly CandidateCall[]): Promise<void> {
  for (const writer of writers) {
    // A call that its own job overtakes would seem to lose every race, so that cause is ruled out first.
    const startsWork = writer.alone.points.some(
      (point) => isBackgroundWorkCommit(point) || (point.isAfterResponse && point.hasRows),
    );
    if (startsWork && !stage.isBroadFirst) await stallOnce(stage, writer);

    const compare = (): Promise<void> => compareInstances(stage, writer, writer);
    if (stage.isBroadFirst) stage.postpone(compare);
    else await stage.spendOn(writer.call, compare);
    await stage.spendOn(writer.call, () => racePair(stage, writer, writer));
  }
}

/** The expiry of a session comes last, because it costs a restart and usually only signs its user out. */
async function addWaitingRivals(stage: Stage): Promise<void> {
  const { usage } = stage.search.comparison;
  const { now = [], last = [] } = Object.groupBy(stage.waitingRivals.splice(0), (call) =>
    usage.holdsSessions(deadlineTableOf(call) ?? '') ? 'last' : 'now',
  );
  await addCandidates(stage, now);
  if (last.length === 0) return;

  stage.postpone(async () => {
    const added = await addCandidates(stage, last);
    if (!added.some(({ isWriter }) => isWriter)) return;
    for (const phase of searchPhases) await phase.run(stage);
  });
}

async function raceWithOthers(stage: Stage, step?: ExecutedCall): Promise<void> {
  await addWaitingRivals(stage);

  const leading = leadingCallsOf(stage, step);
  await raceWithThemselves(
    stage,
    stage.targets.filter((writer) => !leading.includes(writer)),
  );

  for (const writer of stage.targets) {
    for (const partner of stage.usable.filter((each) => each !== writer))
      await stage.spendOn(writer.call, () => racePair(stage, writer, partner));
  }
}

/**
 * Faults are injected only once for each distinct execution path, so they are exempt from the operation's
 * budget.
 */
async function interruptEach(stage: Stage): Promise<void> {
  for (const writer of stage.targets) {
    if (stage.search.coverage.isNew(`faults ${writer.behaviour}`)) await interrupt(stage, writer);
  }
  for (const candidate of stage.usable.filter(({ isWriter }) => !isWriter))
    await interruptBeforeExpiry(stage, candidate);
}

/** Holds a call before its unlock, while a crowd of calls fills its pool. */
async function unlockInBusyPool(stage: Stage, { call, alone, behaviour }: CandidateCall): Promise<void> {
  const { coverage, isAimedAt } = stage.search;
  const point = pointBeforeUnlockOf(alone);
  if (point === undefined || !isAimedAt(call.operation.name)) return;

  // A crowd that waits for the same lock may fill the pool for good, so the call itself is the last choice.
  const bystanders = stage.usable.filter(
    (each) =>
      each.call.operation.service === call.operation.service &&
      each.alone.advisoryLocks.taken.length === 0 &&
      each.alone.points.some(({ access }) => access !== undefined),
  );
  const reader = bystanders.find((each) => !each.isWriter && each.alone.replies.every(isSuccessReply));
  const crowd = (reader ?? bystanders[0])?.call ?? call;
  if (!coverage.isDue(`busy pool ${behaviour} ${crowd === call}`, 1)) return;

  for (const moment of unlockMoments)
    await stage.disturb(unlockInBusyPoolCheck(call, point, crowd, moment), point, call, crowd);
}

async function checkTheRest(stage: Stage): Promise<void> {
  for (const { call, alone, behaviour } of stage.usable) {
    const { name, isTimer } = call.operation;
    const isSuspect =
      !isTimer && stage.search.isAimedAt(name) && secondConnectionPointOf(alone) !== undefined;
    if (isSuspect && stage.search.coverage.isDue(`pool ${behaviour}`, 1))
      await stage.run(poolExhaustionCheck(call), call);
  }

  for (const candidate of stage.usable) await unlockInBusyPool(stage, candidate);
  await compareCachedReads(stage, stage.usable);

  for (const writer of stage.targets) {
    await stallOnce(stage, writer);
    for (const partner of stage.usable) {
      if (partner !== writer)
        await stage.spendOn(partner.call, () => compareInstances(stage, writer, partner));
      await stage.spendOn(writer.call, () => overlapBatch(stage, writer, partner, stage.scheduleCount));
    }
  }

  await overtakeJobs(stage);
}

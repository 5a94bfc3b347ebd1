// Runs each call without faults, to learn what a disturbed run may be compared with.

import { crossInstanceConsistencyCheck } from '../checks/instances.ts';
import { noServerErrorCheck, rowOwnershipCheck } from '../checks/undisturbed.ts';
import { differencesBetween } from '../judgement/differences.ts';
import {
  backgroundPointsOf,
  type CandidateCall,
  candidateCallOf,
  isClockAdvancingCall,
  tablesAtFaultPoints,
} from '../observation/candidate.ts';
import { limits } from '../observation/limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation/observation.ts';
import type { TrialScript } from '../observation/session.ts';
import { isApplicationTimerCall, isDeadlineExpiryCall } from '../observation/timers.ts';
import { isApplicationCommit, isBackgroundWorkCommit } from '../primitives/points.ts';
import { isReplyOutcomeUnknown, isSuccessReply, type SimulatedCall } from '../run/call.ts';
import { redisKeyPrefixOf } from '../stores/redis/commands.ts';
import type { Stage } from './stage.ts';
import { warnOfUncomparedWrite } from './uncompared-keys.ts';

/**
 * Runs each call alone, and adds those that end without a server error to the stage's candidates. A call that
 * `isKnown` has had its own checks at another stage, and only serves as a rival here.
 */
export async function addCandidates(
  stage: Stage,
  calls: readonly SimulatedCall[],
  { isKnown = false } = {},
): Promise<CandidateCall[]> {
  const { coverage, isOver } = stage.search;
  const added: CandidateCall[] = [];

  for (const call of calls) {
    const { name, isPreparation } = call.operation;
    const isHopeless =
      coverage.fatal.has(name) || (coverage.slowCounts.get(name) ?? 0) >= limits.slowCallsMax;
    if (isPreparation || isHopeless || isOver()) continue;

    // Clocks cannot be moved back, so a call that moves them requires a restart of the system.
    if (isClockAdvancingCall(call)) {
      const isCovered = added.some((each) => each.call.operation.isTimer && each.isWriter);
      const timesMax = isCovered || isDeadlineExpiryCall(call) ? 1 : 3;
      if (!coverage.isDue(`${name} after ${stage.history.at(-1)?.call.operation.name}`, timesMax)) continue;
    }

    const candidate = await tryAlone(stage, call, isKnown);
    if (candidate !== undefined) added.push(candidate);
  }

  stage.candidates.push(...added);
  return added;
}

async function tryAlone(
  stage: Stage,
  call: SimulatedCall,
  isKnown: boolean,
): Promise<CandidateCall | undefined> {
  const { coverage, comparison } = stage.search;
  const runAlone = async (): Promise<CandidateCall> =>
    candidateCallOf(call, await stage.stateFor(call).serial(call), comparison.usage);
  const isOriginal = call.variation === undefined && !isKnown;

  const first = await runAlone();
  coverage.noteCall(first);
  await stage.checkTransactions(first.alone);
  if (first.alone.replies.some(isReplyOutcomeUnknown) || first.alone.unfinished.length > 0) {
    // Skip the check for a pseudo-call that advances the clock past a deadline, because a scheduled job may
    // need longer than a trial to catch up with the skipped days.
    if (isOriginal && !isDeadlineExpiryCall(call)) await stage.run(noServerErrorCheck(call), call);
    return undefined;
  }

  const isPlainRefusal = !first.isWriter && !first.alone.replies.every(isSuccessReply);
  const isCostlyTimer = isApplicationTimerCall(call) || (stage.isBroadFirst && isDeadlineExpiryCall(call));
  const isUneventful = isCostlyTimer && !first.isWriter;
  if (coverage.isNew(`alone ${first.behaviour}`) && !isPlainRefusal && !isUneventful)
    await study(stage, first, isKnown);
  if (isOriginal) await stage.run(rowOwnershipCheck(call), call);
  await warnOfUncomparedWrite(stage, first);
  return runAlone();
}

const readCountOf = ({ points }: TrialObservation, callCount: number): number =>
  points.filter((point) => point.kind === 'read' && point.callCount === callCount).length;

/** Learns which of a call's values vary, and whether it depends on a cache, on memory or on a deadline. */
async function study(
  stage: Stage,
  { call, alone, behaviour }: CandidateCall,
  isKnown: boolean,
): Promise<void> {
  const { coverage, comparison, sessions } = stage.search;
  const { name, method, isTimer } = call.operation;
  const state = stage.stateFor(call);

  // A read is made twice within one trial, because restoring the state also empties a cache in Redis.
  const isRead = method === 'GET';
  const quietMs = sessions.timing.quietMs(false);
  const again = await state
    .with({ ...state.mode, isCareful: !isRead && alone.replies.every(isSuccessReply) })
    .serial(...(isRead ? [call, call] : [call]));
  coverage.noteSleeps(call, again);
  if (isRead && readCountOf(again, 2) < readCountOf(alone, 1)) coverage.cachedReads.add(name);

  const usedBy = (observation: TrialObservation): number =>
    tablesAtFaultPoints(candidateCallOf(call, observation, comparison.usage).alone.points).size;
  // Against a run that ended too early, the results of deferred work would pass for arbitrary values.
  const hasDeferredWrites = usedBy(again) > usedBy(alone) || sessions.timing.quietMs(false) > quietMs;
  if (sessions.timing.noteShared(alone, again) || hasDeferredWrites) state.forget();

  const hidden = isTimer ? [] : comparison.drift.hiddenIn(alone);
  for (const place of hidden)
    coverage.noteUntested(
      name,
      `${name} changes ${place} in the same way as idle time does, so that was not compared.`,
      'Turn that timer off in the simulation, or check it in an invariant.',
    );

  if (!(await state.repeat([call]))) {
    await detectDeadline(stage, call);
    coverage.usesMemory.add(name);
    if (!(await stage.stateFor(call).repeat([call]))) {
      if (!state.mode.isFresh) coverage.usesMemory.delete(name);
      coverage.unrepeatable.set(behaviour, name);
      return;
    }
  }

  // A worker may sign its work with a name that it draws when it starts.
  const hasWorker = isApplicationTimerCall(call) || backgroundPointsOf(again).length > 0;
  if (hasWorker && !sessions.isSlowToStart) await stage.stateFor(call).repeat([call], 1, stage.fresh);

  // If instances respond differently before any write, the response describes the instance itself, which is
  // not a bug.
  const isAboutInstance = alone.points.length === 0 && state.history.length === 0;
  if (!isTimer && !isKnown && !isAboutInstance) await stage.run(crossInstanceConsistencyCheck(call), call);
}

/** Learns whether a call succeeds only for some seconds, as the purchase of a reserved seat does. */
export async function detectDeadline(stage: Stage, call: SimulatedCall): Promise<void> {
  const { name, method, isTimer, isPreparation } = call.operation;
  if (stage.history.length === 0 || method === 'GET' || isTimer || isPreparation) return;

  const late = await stage.stateFor(call).serial(limits.shortLifeMs, call);
  if (late.replies.every(isSuccessReply)) return;

  const succeedsAfter = async (waitMs: number): Promise<boolean> =>
    (await stage.fresh.serial(waitMs, call)).replies.every(isSuccessReply);
  if ((await succeedsAfter(0)) && !(await succeedsAfter(limits.shortLifeMs)))
    stage.search.coverage.perishable.add(name);
}

/** Learns which Redis keys a read writes only now and then. The second instance is still cold. */
export async function detectIncidentalKeys({ search, history }: Stage, read: SimulatedCall): Promise<void> {
  const { sessions, coverage } = search;
  const readAndRest: TrialScript = async (trial) => {
    for (let count = 0; count < limits.bufferedReads; count++) await trial.call(read, 1);
    await trial.wait(limits.idleMs);
  };

  // A refusal must not cause a restart, which would empty the memory.
  const cold = await sessions.observe(history, readAndRest, { expectsRefusal: true });
  const warm = await sessions.observe(history, readAndRest, { expectsRefusal: true });
  if (![...cold.replies, ...warm.replies].every(isSuccessReply)) return;

  for (const pattern of sessions.incidentalKeys.learn(cold, warm)) {
    const table = `redis.${redisKeyPrefixOf(pattern)}`;
    if (search.comparison.isIgnored(table)) continue;

    coverage.noteUntested(
      pattern,
      `The Redis keys ${pattern} depend on an instance's memory, so they were not compared.`,
      `If ${table} holds only caches or statistics, list it in the scenario's ignore.`,
    );
  }
}

/** Lets each commit of a call fail, to learn which of them the application neither repeats nor reports. */
export async function detectBestEffortWrites(stage: Stage, { call, alone }: CandidateCall): Promise<void> {
  const { comparison, coverage } = stage.search;
  const commitsOf = ({ points }: TrialObservation, phase: 'before' | 'after'): VisitedFaultPoint[] =>
    points.filter((point) => isApplicationCommit(point) && point.phase === phase && !point.job);
  const usualCount = commitsOf(alone, 'after').length;
  if (usualCount < 2 || alone.points.some(isBackgroundWorkCommit)) return;

  for (const point of commitsOf(alone, 'before')) {
    if (!coverage.isDue(`best effort ${call.operation.name} ${point.label}`, 1)) continue;

    const found = await stage.stateFor(call).observe((trial) => {
      trial.plan(point, () => {
        trial.run.world.forcedFailure = 'rollback';
        return undefined;
      });
      return trial.call(call);
    });
    const lacksOnlyThat =
      commitsOf(candidateCallOf(call, found, comparison.usage).alone, 'after').length === usualCount - 1;
    if (!lacksOnlyThat || !found.replies.every(isSuccessReply)) continue;

    for (const loss of differencesBetween(comparison.rows(found), comparison.rows(alone)))
      comparison.usage.noteIgnoredLoss(loss.row.table, loss.kind === 'value' ? loss.column : undefined);
  }
}

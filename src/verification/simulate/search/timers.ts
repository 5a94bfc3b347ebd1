// Gives every timer the same checks, whatever its period or its package.

import { must } from '../../../foundation/std/index.ts';
import { timerDuplicationCheck } from '../checks/instances.ts';
import { serializabilityCheck } from '../checks/race.ts';
import { timerDuringCallCheck, timerRecoveryCheck } from '../checks/timers.ts';
import {
  type CandidateCall,
  candidateCallOf,
  faultKindOfInterruption,
  injectableFaultsOf,
  interleavingPointsOf,
  mayAffectPoints,
  writesAnyTable,
  writtenTablesOf,
} from '../observation/candidate.ts';
import { limits } from '../observation/limits.ts';
import {
  deadlineTableOf,
  isDeadlineExpiryCall,
  pseudoCallToMoveClock,
  pseudoCallToRunTimer,
} from '../observation/timers.ts';
import { statementOf } from '../observation/timing.ts';
import { limits as runLimits } from '../primitives/limits.ts';
import { bareTableName } from '../primitives/points.ts';
import { type ApplicationTimer, isSlowTimer } from '../run/application-timers.ts';
import type { ExecutedCall, SimulatedCall } from '../run/call.ts';
import { addCandidates } from './control-runs.ts';
import { overlapBatch, racePair } from './races.ts';
import { Stage } from './stage.ts';

/** Runs the timers at the present time, and at each later time at which they may have work. */
export async function exploreTimers(stage: Stage, step?: ExecutedCall): Promise<void> {
  const { search, history } = stage;
  const timers = stage.applicationTimers.filter((timer) => isWorthRunning(stage, timer, step));
  if (timers.length === 0) return;

  // What a quick timer can do at present, it has done as the background work of the last call.
  await disturbTimers(new Stage(search, history), stage, timers.filter(isSlowTimer));

  const atLaterTimes = async (): Promise<void> => {
    const { scheduleSkipMs } = runLimits;
    await disturbLater(stage, timers, scheduleSkipMs);

    const active = timers.filter(({ isInert }) => !isInert);
    const longestMs = Math.max(...active.map(({ periodMs }) => periodMs));
    if (longestMs > scheduleSkipMs) await disturbLater(stage, active, longestMs);

    for (const deadline of stage.clockCalls) {
      const table = bareTableName(deadlineTableOf(deadline) ?? '');
      const users = active.filter(({ name }) => search.coverage.tablesOf(name).has(table));
      await disturbLater(stage, users, deadline.operation.name);
    }
    if (!search.isOver()) for (const timer of timers) search.coverage.exploredTimers.add(timer);
  };

  // Only a restart takes the clocks back.
  if (stage.isBroadFirst) stage.postpone(atLaterTimes);
  else await atLaterTimes();
}

/** Whether the last call or the next has to do with a timer's tables, as far as they are known. */
function isWorthRunning(
  { search, history }: Stage,
  { name, isInert }: ApplicationTimer,
  next: ExecutedCall | undefined,
): boolean {
  const { coverage } = search;
  const last = history.at(-1);
  if (isInert) return false;

  const tables = coverage.tablesOf(name);
  const written = [last, next].flatMap((step) =>
    step === undefined
      ? []
      : [
          ...Object.keys(step.written).map(bareTableName),
          ...coverage.transientTablesOf(step.call.operation.name),
        ],
  );
  const isAffected =
    tables.size === 0 || last?.call.operation.isTimer || written.some((table) => tables.has(table));
  return isAffected && coverage.isDue(`${name} after ${last?.call.operation.name}`, limits.timerSamples);
}

async function disturbLater(
  stage: Stage,
  timers: readonly ApplicationTimer[],
  time: number | string,
): Promise<void> {
  const { search, history } = stage;
  const active = timers.filter(({ isInert }) => !isInert);
  if (active.length === 0 || search.isOver()) return;

  const clockStep = await stage.advance(pseudoCallToMoveClock(time));
  await disturbTimers(new Stage(search, [...history, clockStep]), stage, active);

  for (const timer of active)
    timer.isInert = timer.packageName !== undefined && search.coverage.tablesOf(timer.name).size === 0;
}

/** Disturbs the timers that have work at `stage`. The calls that they meet are those of `origin`. */
async function disturbTimers(
  stage: Stage,
  origin: Stage,
  timers: readonly ApplicationTimer[],
): Promise<void> {
  const { coverage, comparison, isAimedAt } = stage.search;
  await addCandidates(
    stage,
    timers.map((timer) => pseudoCallToRunTimer(timer)),
  );
  const runs = stage.usable.filter(
    ({ alone, isWriter }) => isWriter && comparison.changes(alone).length > 0,
  );
  if (runs.length > 0) origin.timerStages.push(stage);

  for (const poller of stage.usable.filter((each) => !runs.includes(each)))
    await overlapQuickPoller(stage, origin, poller.call);

  const used = new Set(runs.flatMap(({ call }) => [...coverage.tablesOf(call.operation.name)]));
  const calls = origin.usable
    .filter(
      ({ call, isWriter }) => !call.operation.isTimer && (isWriter || call.operation.method !== 'GET'),
    )
    .map(({ call }) => call)
    .filter(({ operation }) => isAimedAt(operation.name))
    .filter(({ operation }) => [...coverage.tablesOf(operation.name)].some((table) => used.has(table)));
  await addCandidates(stage, calls, { isKnown: true });

  for (const run of runs) {
    // Work that the passing of a deadline sets off at once has been held and crashed under that name.
    const isHeldAlready = origin.targets.some(
      (each) => isDeadlineExpiryCall(each.call) && writesAnyTable(each, writtenTablesOf(run.alone)),
    );
    const isNew = isAimedAt(run.call.operation.name) && coverage.isNew(`timers ${run.behaviour}`);
    if (isNew) await raceInstances(stage, run);

    for (const rival of stage.usable.filter(({ call }) => !call.operation.isTimer)) {
      await stage.spendOn(run.call, async () => {
        if (!isHeldAlready) await racePair(stage, run, rival);
        if (rival.isWriter) await runDuringCall(stage, run, rival);
      });
    }
    if (isNew && !isHeldAlready) await interruptRun(stage, run);
  }
}

/**
 * A quick poller has done its work before the timers are paused, so it has none at `stage`. A call that
 * writes to one of its tables gives it some, and is then raced against it as against any batch.
 */
async function overlapQuickPoller(stage: Stage, origin: Stage, poller: SimulatedCall): Promise<void> {
  const { coverage, comparison } = stage.search;
  const { timer, name } = poller.operation;
  if (timer === undefined || isSlowTimer(timer)) return;

  for (const { call, alone, behaviour } of origin.targets) {
    const mayFeed = [...writtenTablesOf(alone)].some((table) => coverage.tablesOf(name).has(table));
    if (call.operation.isTimer || !mayFeed || !coverage.isDue(`poller ${name} ${behaviour}`, 1)) continue;

    await stage.spendOn(call, async () => {
      const state = stage.stateFor(call, poller);
      const writer = candidateCallOf(call, await state.serial(call), comparison.usage);
      const both = await state.serial(call, poller);
      const points = both.points.filter(({ callCount }) => callCount === 2);
      await overlapBatch(stage, writer, candidateCallOf(poller, { ...both, points }, comparison.usage), 0);
    });
  }
}

/** Runs a timer in two instances: in sequence, and then with the first held at each of its points. */
async function raceInstances(stage: Stage, { call: held, alone }: CandidateCall): Promise<void> {
  const other = pseudoCallToRunTimer(must(held.operation.timer, 'a timer'), 1);
  await stage.run(timerDuplicationCheck(held, other), held);

  for (const point of interleavingPointsOf(alone).filter(({ job, visit }) => !job && visit <= 2)) {
    const race = { held, other, point, instance: 1, mayStall: false, attempts: 1 };
    await stage.disturb(serializabilityCheck(race), point, held, other);
  }
}

async function runDuringCall(stage: Stage, run: CandidateCall, writer: CandidateCall): Promise<void> {
  if (!stage.search.coverage.isDue(`during ${run.behaviour} ${writer.behaviour}`, limits.timerSamples))
    return;

  const points = interleavingPointsOf(writer.alone).filter(
    (point) => !point.isAfterResponse && point.job === undefined && mayAffectPoints(run, [point]),
  );
  for (const point of points.slice(0, limits.firstPointsMax))
    await stage.disturb(timerDuringCallCheck(writer.call, run.call, point), point, writer.call, run.call);
  await overlapBatch(stage, writer, run, 0);
}

/** Gives a run the faults that a call gets, in the first round of each loop. Its jobs are left alone. */
async function interruptRun(stage: Stage, run: CandidateCall): Promise<void> {
  const all = injectableFaultsOf(run).filter(
    ({ point, fault }) => !point.job && stage.allows(faultKindOfInterruption[fault]),
  );
  const alike = Map.groupBy(all, ({ point, fault }) => `${fault} ${statementOf(point)}`);
  const interruptions = [...alike.values()].flatMap((group) => group.slice(0, 1));

  // A crash before a commit leaves what one after the previous point leaves. The other faults come last,
  // because an error that the timer does not catch ends its checks.
  const crashes = interruptions.filter(({ fault, point }) => fault === 'crash' && point.phase === 'after');
  const others = interruptions.filter(({ fault }) => fault !== 'crash');

  for (const interruption of [...crashes, ...others])
    await stage.disturb(timerRecoveryCheck(interruption), interruption.point, run.call);
}

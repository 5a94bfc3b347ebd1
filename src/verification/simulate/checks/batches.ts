import type { BaselineName, Baselines } from '../observation/baselines.ts';
import {
  type CandidateCall,
  interleavingPointsOf,
  isClockAdvancingCall,
  tablesAtFaultPoints,
  writtenTablesOf,
} from '../observation/candidate.ts';
import { limits } from '../observation/limits.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation/observation.ts';
import {
  isApplicationTimerCall,
  isDeadlineExpiryCall,
  pseudoCallToAdvanceToSchedule,
  pseudoCallToRunSchedule,
} from '../observation/timers.ts';
import {
  bareTableName,
  isApplicationCommit,
  isBackgroundWorkCommit,
  tablesUsedAt,
} from '../primitives/points.ts';
import { isSuccessReply, type SimulatedCall } from '../run/call.ts';
import { differingTables, type ExplorationCheck, holding } from './check.ts';

/**
 * A race between a call and a batch: a schedule or an export that processes the rows that such calls write.
 */
interface BatchRace {
  readonly held: SimulatedCall;
  readonly point: VisitedFaultPoint;
  /** The index of the schedule, if the batch is one. */
  readonly schedule: number | undefined;
  /** A later run of the batch, which should process the rows that the first run missed. */
  readonly nextBatch: SimulatedCall;
  /** The table from which the batch deletes what it has read. The call then commits between the two. */
  readonly drained: string | undefined;
}

export interface BatchCallRaceCheck {
  /** A deduplication key, equal for identical checks on calls with the same behaviour. */
  readonly key: string;
  readonly point: VisitedFaultPoint;
  readonly check: ExplorationCheck;
}

/**
 * Whether a call may be an export with a stored cursor: it reads and writes a table that the writer does not
 * write.
 */
function mayExport({ call, alone }: CandidateCall, writer: CandidateCall): boolean {
  const read = tablesAtFaultPoints(alone.points.filter(({ kind }) => kind === 'read'));
  const sources = writtenTablesOf(writer.alone);
  const hasCursor = [...writtenTablesOf(alone)].some((table) => read.has(table) && !sources.has(table));
  const canRunNow = !call.operation.isTimer || isApplicationTimerCall(call);
  return canRunNow && hasCursor && !writer.alone.points.some(isBackgroundWorkCommit);
}

/** Returns a table that the writer appends to, if a timer reads its rows and then deletes them. */
function drainedTableOf({ call, alone }: CandidateCall, writer: CandidateCall): string | undefined {
  // With one writer at a time, as in SQLite, rows commit in the order of their ids.
  if (!isApplicationTimerCall(call) || writer.alone.points.some(({ isExclusive }) => isExclusive))
    return undefined;

  const read = tablesAtFaultPoints(alone.points.filter(({ kind }) => kind === 'read'));
  const written = writtenTablesOf(alone);
  return Object.keys(writer.alone.added)
    .filter((table) => !(table in writer.alone.removed) && !(table in alone.added))
    .map(bareTableName)
    .find((table) => read.has(table) && written.has(table));
}

/**
 * Returns the checks that race the writer with the other call, if that call is a batch that processes the
 * writer's rows.
 */
export function raceChecksAgainstBatchCall(
  writer: CandidateCall,
  other: CandidateCall,
  scheduleCount: number,
): BatchCallRaceCheck[] {
  const { call: held, alone } = writer;
  const isSchedule = isClockAdvancingCall(other.call) && !isDeadlineExpiryCall(other.call);
  const drained = drainedTableOf(other, writer);
  if (held.operation.isTimer || !(isSchedule || drained !== undefined || mayExport(other, writer)))
    return [];

  const commits = alone.points.filter(isApplicationCommit);
  const written = writtenTablesOf(alone);
  const uses = other.alone.points.filter((point) =>
    tablesUsedAt(point).some((table) => written.has(table)),
  );
  // A batch that does not mark the new rows that it reads must remember in some other way how far it came.
  const marked = writtenTablesOf(other.alone);
  const appended = Object.keys(alone.added).filter((table) => !(table in alone.removed));
  const read = tablesAtFaultPoints(uses.filter(({ kind }) => kind === 'read'));
  const followsCursor = appended.map(bareTableName).some((table) => read.has(table) && !marked.has(table));
  const halfway = interleavingPointsOf(alone).filter(isApplicationCommit);
  const points = [
    ...(followsCursor || drained !== undefined ? commits.slice(0, 1) : []),
    ...(isSchedule && uses.length > 0 ? halfway.slice(0, 2) : []),
  ];

  const nextBatch = other.call;
  const schedules = isSchedule ? [...Array(scheduleCount).keys()] : [undefined];
  return points.flatMap((point) =>
    schedules.map((schedule) => ({
      key: `${nextBatch.operation.name} ${schedule} ${point.label}`,
      point,
      check: catchesUp({ held, point, schedule, nextBatch, drained }),
    })),
  );
}

/**
 * Checks that when a batch run overlaps a call, the next batch run processes any rows that were missed, so
 * that the rows match some serial order. The call is paused before its commit while a second call commits,
 * whose row may advance the batch's cursor past the first call's row.
 */
const catchesUp =
  (race: BatchRace): ExplorationCheck =>
  async (state) => {
    const { comparison } = state;
    const { held, point, schedule, nextBatch, drained } = race;
    const batch = schedule === undefined ? nextBatch : pseudoCallToRunSchedule(schedule);
    const approach = (leadMs: number): SimulatedCall[] =>
      schedule === undefined ? [] : [pseudoCallToAdvanceToSchedule(schedule, leadMs)];
    const overtaking = point.phase === 'before' ? [held] : [];
    const calls = [held, ...overtaking];

    const found = await state.observe(async (trial) => {
      for (const call of approach(limits.overlapLeadMs)) await trial.send(call, 0);
      trial.plan(point, async (process, { label }) => {
        // SQLite allows one writer at a time, so the transaction is rolled back and retried later, instead of
        // paused with its lock held.
        if (point.isExclusive) trial.run.world.forcedFailure = 'rollback';
        trial.tell(process, `holds ${held.operation.name} ${label}`);
        for (const call of overtaking)
          await Promise.race([trial.send(call, 1), trial.sleep(limits.blockedMs)]);
        const runBatch = () => Promise.race([trial.send(batch, 1), trial.sleep(limits.stallMs)]);
        await (drained === undefined ? runBatch() : trial.holdAfterRead(drained, runBatch));
        trial.tell(process, `lets ${held.operation.name} go on`);
      });
      await trial.call(held);
      await trial.call(nextBatch);
    });
    if (found.struck === undefined || !isUneventful(found)) return undefined;

    const baselines: Baselines = {};
    const names: BaselineName[] =
      overtaking.length > 0 ? ['workFirst', 'workBetweenCalls', 'callFirst'] : ['workFirst', 'callFirst'];
    for (const [count, name] of names.entries()) {
      const actions = [...approach(limits.serialLeadMs), ...calls.toSpliced(count, 0, batch), nextBatch];
      const order = await state.serial(...actions);
      baselines[name] = order;
      const differing = differingTables(comparison, found, { [name]: order }, 'work', 'rows');
      // A relay may leave nothing but its requests. They are only counted, because it may group its rows.
      const hasSentLess =
        drained !== undefined && comparison.requests(found).length < comparison.requests(order).length;
      if ((differing.length === 0 && !hasSentLess) || !isUneventful(order)) return undefined;
    }

    return {
      kind: 'missed-by-batch',
      check: 'batch',
      subject: held.operation.name,
      interference: holding(held, [...overtaking, batch]),
      calls: [...calls, batch, nextBatch],
      found,
      baselines,
    };
  };

const isUneventful = ({ replies, unfinished }: TrialObservation): boolean =>
  replies.every(isSuccessReply) && unfinished.length === 0;

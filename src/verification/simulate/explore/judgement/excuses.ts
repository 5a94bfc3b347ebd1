// Every reason for which a difference from the undisturbed runs does not fail a run.

import { bareTableName, isApplicationCommit } from '../../points.ts';
import { formatSideEffectLine, symmetricDifferenceOf, type TrialComparator } from '../comparison.ts';
import { multisetDifference, type TrialObservation } from '../observation.ts';
import type { CheckViolation } from '../violation.ts';
import type { ResultDifference } from './differences.ts';
import {
  isActivityRow,
  isBlindTally,
  isCopyOfTime,
  isDeliveryRecord,
  isLastRequestMark,
  isLastSeenTime,
  isLateRow,
  isRecordOfAttempt,
  isRecordOfFailure,
  isRequestCount,
  isSessionRow,
  isTrackingRequest,
  standsAlone,
} from './noise.ts';
import {
  compensatedPlacesOf,
  hasAdapted,
  hasSpoiled,
  undoesOtherCall,
  wouldBeSignedOut,
} from './race-outcomes.ts';
import { hasTwoWinners } from './rank.ts';
import type { TableUsage } from './table-usage.ts';

interface JudgedTrial extends CheckViolation {
  readonly comparison: TrialComparator;
}

export interface Excuse {
  /** Completes the sentence "It may differ: …". */
  readonly evidence: string;
  /**
   * `noise` and `residue` rest on what a table seems to be for, and get a warning. What is `inherent` occurs
   * in any correct program of that design, and is only counted.
   */
  readonly kind: 'noise' | 'residue' | 'inherent';
  /** Whether it holds for this trial. The default is that it holds for all. */
  holds?(trial: JudgedTrial): boolean;
  covers(difference: ResultDifference, trial: JudgedTrial): boolean;
  /** Whether it also explains that two calls which exclude each other have both succeeded. */
  readonly coversOutcome?: boolean;
}

const rowsThat =
  (
    matches: (usage: TableUsage, difference: ResultDifference, found: TrialObservation) => boolean,
  ): Excuse['covers'] =>
  (difference, { comparison, found }) =>
    difference.row.sign !== '>' && matches(comparison.usage, difference, found);

/** Where all calls have run to their end, a counter has no reason to be wrong. */
const wasCutShort = ({ disturbance }: JudgedTrial): boolean => disturbance !== 'overlap';

/** A further row after two overlapping calls shows that some work was done twice. */
const unlessDuplicate =
  (covers: Excuse['covers']): Excuse['covers'] =>
  (difference, trial) =>
    (wasCutShort(trial) || difference.kind !== 'extra') && covers(difference, trial);

const keepsOtherCall: Excuse['covers'] = (difference, { comparison, race, found }) =>
  race === undefined || !undoesOtherCall(comparison, race, found, difference);

/** The first entry that covers a difference is the one that the report names. */
export const excuses: readonly Excuse[] = [
  {
    evidence: 'it gets tracking requests that no write waits for',
    kind: 'noise',
    covers: (difference, { comparison }) => isTrackingRequest(comparison.usage, difference),
  },
  {
    evidence: 'it records each request, and no write depends on it',
    kind: 'noise',
    covers: rowsThat((usage, { row }) => usage.isRequestLog(row.table)),
  },
  {
    evidence: 'it records each delivery, while the other tables change once',
    kind: 'noise',
    holds: ({ disturbance }) => disturbance === 'delivery',
    covers: rowsThat(isDeliveryRecord),
  },
  {
    evidence: 'its rows are added after the response, and no write depends on them',
    kind: 'noise',
    covers: unlessDuplicate(rowsThat(isLateRow)),
  },
  {
    evidence: 'its rows describe what happened, hold no amount, and no write depends on them',
    kind: 'noise',
    covers: unlessDuplicate(rowsThat(isActivityRow)),
  },
  {
    evidence: 'every request overwrites it, so the last one wins',
    kind: 'noise',
    covers: rowsThat(isLastRequestMark),
  },
  {
    evidence: 'it counts how requests went, and no write depends on it',
    kind: 'noise',
    covers: rowsThat(isBlindTally),
  },
  {
    evidence: 'it is a copy of a time that the calls themselves set',
    kind: 'noise',
    covers: rowsThat(isCopyOfTime),
  },
  {
    evidence: 'only failures add to it, and no write depends on it',
    kind: 'noise',
    holds: wasCutShort,
    covers: rowsThat(isRecordOfFailure),
  },
  {
    evidence: 'the row is a session, and a user can sign in again',
    kind: 'noise',
    holds: wasCutShort,
    covers: (difference, trial) =>
      isSessionRow(trial.comparison.usage, difference) && keepsOtherCall(difference, trial),
  },
  {
    evidence: 'it counts requests, and is off by the interrupted one',
    kind: 'noise',
    holds: wasCutShort,
    covers: rowsThat(isRequestCount),
  },
  {
    evidence: 'it is a time that requests set in passing',
    kind: 'noise',
    holds: wasCutShort,
    covers: rowsThat(isLastSeenTime),
  },
  {
    evidence: 'it has recorded one more attempt',
    kind: 'noise',
    holds: wasCutShort,
    covers: rowsThat(isRecordOfAttempt),
  },
  {
    evidence: 'the row only records a run of the timer, which a crash has cut short',
    kind: 'noise',
    covers: ({ row }, { growingTables = [] }) => growingTables.includes(row.table) && standsAlone(row),
  },
  {
    evidence: 'no lease can keep its stalled holder from sending a request',
    kind: 'inherent',
    holds: ({ race }) => race !== undefined && race.stallMs > 0,
    covers: ({ row }) => row.sign === '>',
  },
  {
    evidence: 'a call ran between two steps of background work, which took it into account',
    kind: 'inherent',
    holds: ({ comparison, race, found, ignoredCells }) =>
      race ? hasAdapted(comparison, race, race.serial, found) : ignoredCells?.length === 0,
    covers: keepsOtherCall,
    coversOutcome: true,
  },
  {
    // An operation that uses up its own credentials, as a refresh does, must not succeed twice.
    evidence: 'a request may finish although its credentials are revoked meanwhile',
    kind: 'inherent',
    holds: ({ race }) =>
      race !== undefined &&
      wouldBeSignedOut(race, race.serial) &&
      race.held.operation.name !== race.other.operation.name,
    covers: keepsOtherCall,
    coversOutcome: true,
  },
  {
    evidence: 'the call that lost the race has cleaned up',
    kind: 'residue',
    holds: (trial) => !hasTwoWinners(trial) && compensatedPlacesOf(trial.found, trial.allowed).length > 0,
    covers: isLeftByCompensation,
  },
  {
    evidence: 'a later cleanup has handled what the fault left',
    kind: 'residue',
    holds: wasSwept,
    covers: isLeftByCleanup,
  },
];

function isLeftByCompensation(
  { kind, row }: ResultDifference,
  { race, found, allowed }: JudgedTrial,
): boolean {
  if (race?.winner === undefined || hasSpoiled(found, race.winner, [row.table])) return false;
  return kind === 'extra' || compensatedPlacesOf(found, allowed).includes(bareTableName(row.table));
}

/** A cleanup changes what the fault left, and may add rows of its own. It does not repeat the call's work. */
function isLeftByCleanup(
  { kind, row }: ResultDifference,
  { comparison, beforeWait }: JudgedTrial,
): boolean {
  const once = beforeWait?.allowed[0]?.[1];
  if (beforeWait === undefined || once === undefined || row.sign === '>') return false;

  const usual = comparison.rows(once);
  const left = symmetricDifferenceOf(comparison.rows(beforeWait.found), usual);
  const isOwnRow = kind === 'extra' && !usual.map(formatSideEffectLine).includes(formatSideEffectLine(row));
  return isOwnRow || left.some(({ table }) => table === row.table);
}

/** Whether the application has changed the leftover rows during the wait, and no row is missing. */
function wasSwept(late: JudgedTrial): boolean {
  const { comparison, beforeWait: early } = late;
  const once = late.allowed[0]?.[1];
  if (early === undefined || once === undefined || !late.found.hasSkippedTime) return false;

  const lateRows = comparison.rows(late.found, 'core');
  const missing = multisetDifference(comparison.rows(once, 'core'), lateRows, formatSideEffectLine);
  const hasChanged = symmetricDifferenceOf(comparison.rows(early.found, 'core'), lateRows).length > 0;
  return missing.length === 0 && hasChanged && furtherCommitsOf(late) > furtherCommitsOf(early);
}

/** How many more commits the disturbed trial had than one undisturbed run. */
function furtherCommitsOf({ found, allowed }: CheckViolation): number {
  const usual = allowed[0]?.[1].points ?? [];
  return found.points.filter(isApplicationCommit).length - usual.filter(isApplicationCommit).length;
}

// Decides what harm a violation has done. The rank, the headline and the accept list all follow from that.

import type { HarmKind } from '../findings/ranking.ts';
import type { TrialObservation } from '../observation/observation.ts';
import { nameHas } from '../primitives/names.ts';
import { bareTableName, tablesChangedAt } from '../primitives/points.ts';
import type { ResultDifference } from './differences.ts';
import { differencesBetween } from './differences.ts';
import type { JudgedTrial } from './judged-trial.ts';
import { type DanglingReference, danglingReferenceOf } from './orphans.ts';
import { allSucceed, hasTwoWinners, haveWrittenDifferently } from './race-outcomes.ts';

/** `difference` is the one that shows the harm best, if any row shows it. */
export type Harm = Readonly<
  | { kind: 'orphaned-row'; difference: ResultDifference; reference: DanglingReference }
  | { kind: Exclude<HarmKind, 'orphaned-row'>; difference: ResultDifference | undefined }
>;

/** Whether a row or a value that a call has written, with success, is as if that call had never run. */
function isLostWrite(difference: ResultDifference, judged: JudgedTrial): boolean {
  const { row } = difference;
  if (!allSucceed(judged.found)) return false;

  if (difference.kind !== 'value') {
    const lacksNewRow = difference.kind === 'missing' && row.sign === '+';
    if (!lacksNewRow || judged.check !== 'race') return false;

    // The row must have been stored and acknowledged. Otherwise the race has only left work undone.
    return judged.found.points.some(
      (point) => !point.isAfterResponse && tablesChangedAt(point).includes(bareTableName(row.table)),
    );
  }

  const { field } = difference;
  if (judged.kind === 'work-ignored-call')
    return judged.ignoredCells.some((cell) => cell.table === row.table && cell.field === field);
  if (judged.kind !== 'raced-calls') return false;

  const { race, comparison } = judged;
  const valuesIn = (trial: TrialObservation, sign: '+' | '-'): unknown[] =>
    comparison
      .rows(trial)
      .filter((each) => each.table === row.table && each.sign === sign)
      .map(({ fields }) => fields.get(field) ?? 'empty');
  const isOverwrittenBy = (loser: TrialObservation, winner: TrialObservation): boolean => {
    const before = valuesIn(loser, '-');
    const isUpdated = before.length > 0 && String(before) !== String(valuesIn(loser, '+'));
    return isUpdated && [...before, ...valuesIn(winner, '+')].includes(difference.found);
  };

  // The other call writes last if it had to wait for a lock of the held one.
  const { heldAlone, otherAlone } = race.serial;
  return isOverwrittenBy(otherAlone, heldAlone) || isOverwrittenBy(heldAlone, otherAlone);
}

/** The order of differences, from the worst to the mildest. */
const position = {
  lostAmount: 0,
  amountOrOutsideRequest: 1,
  lostWrite: 2,
  changedOrMissingRow: 3,
  extraRow: 4,
  record: 5,
} as const;

/** A second payment says more than the history entry that comes with it. */
function positionOf(difference: ResultDifference, judged: JudgedTrial): number {
  const { kind, row } = difference;
  const isRecord = nameHas(bareTableName(row.table), 'log', 'deliveryLog', 'queue');
  const columns = kind === 'value' ? [difference.column] : [...row.columns.keys()];
  const hasAmount = columns.some((column) => nameHas(column, 'quantity'));
  const isLost = isLostWrite(difference, judged);

  if (isLost && hasAmount) return position.lostAmount;
  if (row.sign === '>' || (hasAmount && !isRecord)) return position.amountOrOutsideRequest;
  if (isLost) return position.lostWrite;
  if (isRecord) return position.record;
  return kind === 'extra' ? position.extraRow : position.changedOrMissingRow;
}

/** Puts the worst difference first. Among equals, those in the table at which the call was held lead. */
export function worstFirst(
  differences: readonly ResultDifference[],
  judged: JudgedTrial,
): ResultDifference[] {
  const heldAt = 'heldAt' in judged ? judged.heldAt : [];

  return differences
    .map((difference) => ({
      difference,
      position: positionOf(difference, judged),
      isHeldAt: heldAt.includes(bareTableName(difference.row.table)),
    }))
    .sort((a, b) => a.position - b.position || Number(b.isHeldAt) - Number(a.isHeldAt))
    .map(({ difference }) => difference);
}

/** `differences` are those that no excuse covers, the worst first. */
export function harmOf(judged: JudgedTrial, differences: readonly ResultDifference[]): Harm {
  const { check, found, comparison } = judged;
  const [worst] = differences;

  // The rows of these trials are the subject of another violation.
  if (judged.kind === 'error-in-race' || check === 'responses')
    return { kind: 'wrong-response', difference: undefined };
  if (judged.kind === 'missing-expiry')
    return { kind: check === 'crash' ? 'leftover-row' : 'wrong-data', difference: undefined };
  if ('hosts' in judged)
    return { kind: check === 'crash' ? 'undone-work' : 'wrong-data', difference: undefined };

  for (const difference of differences) {
    const reference = danglingReferenceOf(difference, judged);
    if (reference !== undefined) return { kind: 'orphaned-row', difference, reference };
  }

  if (hasTwoWinners(judged) && worst !== undefined) return { kind: 'double-success', difference: worst };

  const lost = differences.find((each) => isLostWrite(each, judged));
  const isAcknowledgedInVain =
    check === 'crash' &&
    allSucceed(found) &&
    !found.calls.some(({ operation }) => operation.isTimer) &&
    comparison.changes(found).length === 0;
  if (lost !== undefined || isAcknowledgedInVain || check === 'clock' || check === 'event-order')
    return { kind: 'lost-write', difference: lost ?? worst };

  if (worst === undefined) return harmWithoutDifference(judged);
  if (!allSucceed(found) && differences.every(isNewRow)) return { kind: 'leftover-row', difference: worst };

  const isUndone = (check === 'crash' || check === 'batch') && worst.kind === 'missing';
  return { kind: isUndone ? 'undone-work' : 'wrong-data', difference: worst };
}

const isNewRow = ({ kind, row }: ResultDifference): boolean => kind === 'extra' && row.sign === '+';

/** The harm of a trial that has no baseline, or whose rows are those of a baseline. */
function harmWithoutDifference(judged: JudgedTrial): Harm {
  const { check, found, comparison } = judged;
  const changes = comparison.changes(found);

  if (judged.kind === 'raced-calls' && haveWrittenDifferently(comparison, judged.race.serial, found)) {
    const { heldAlone, otherAlone } = judged.race.serial;
    const [difference] = [otherAlone, heldAlone].flatMap((alone) =>
      differencesBetween(changes, comparison.changes(alone)),
    );
    return { kind: 'lost-write', difference };
  }

  const harm = (kind: Exclude<HarmKind, 'orphaned-row'>): Harm => ({ kind, difference: undefined });
  if (judged.kind === 'work-ignored-call') return harm('lost-write');
  if (check === 'crash' || check === 'background' || check === 'open-transaction' || check === 'held-lock')
    return harm('undone-work');
  if (check === 'ownership') return harm('wrong-data');

  // The changes may all be those of the calls before the one that failed.
  const hasLastCallWritten = found.points.some(
    ({ kind, phase, callCount }) =>
      kind !== 'read' && phase === 'after' && callCount === found.calls.length,
  );
  if (check !== 'error' || changes.length === 0 || !hasLastCallWritten) return harm('wrong-response');
  return harm(changes.every(({ sign }) => sign === '+') ? 'leftover-row' : 'wrong-data');
}

// Orders differences and findings by what was observed. A rank changes no exit code.

import { nameHas } from '../../names.ts';
import { bareTableName } from '../../points.ts';
import type { FindingRank } from '../../report/finding.ts';
import type { TrialComparator } from '../comparison.ts';
import type { TrialObservation } from '../observation.ts';
import type { CheckViolation } from '../violation.ts';
import type { ResultDifference } from './differences.ts';
import { allSucceed } from './race-outcomes.ts';

/** Whether two calls have succeeded where every serial order refuses one. */
export const hasTwoWinners = ({ check, found, allowed }: CheckViolation): boolean =>
  check === 'race' && allSucceed(found) && !allowed.slice(0, 2).some(([, order]) => allSucceed(order));

/** Whether a value that the other call has changed, with success, is as if that call had never run. */
function isLostWrite(
  difference: ResultDifference,
  { race, found, ignoredCells }: CheckViolation,
  comparison: TrialComparator,
): boolean {
  if (difference.kind !== 'value' || !allSucceed(found)) return false;

  const { row, field } = difference;
  if (race === undefined)
    return ignoredCells?.some((cell) => cell.table === row.table && cell.field === field) === true;

  const valuesIn = (trial: TrialObservation, sign: '+' | '-'): unknown[] =>
    comparison
      .rows(trial)
      .filter((each) => each.table === row.table && each.sign === sign)
      .map(({ fields }) => fields.get(field) ?? 'empty');
  const { heldAlone, otherAlone } = race.serial;
  const before = valuesIn(otherAlone, '-');
  const isUpdatedByOther = before.length > 0 && String(before) !== String(valuesIn(otherAlone, '+'));
  return isUpdatedByOther && [...before, ...valuesIn(heldAlone, '+')].includes(difference.found);
}

/** Puts the worst difference first. A second payment says more than the history entry that comes with it. */
export function worstFirst(
  differences: readonly ResultDifference[],
  violation: CheckViolation,
  comparison: TrialComparator,
): ResultDifference[] {
  const positionOf = (difference: ResultDifference): number => {
    const { kind, row } = difference;
    const isRecord = nameHas(bareTableName(row.table), 'log', 'deliveryLog', 'queue');
    const columns = kind === 'value' ? [difference.column] : [...row.columns.keys()];
    const hasAmount = columns.some((column) => nameHas(column, 'quantity'));
    const isLost = isLostWrite(difference, violation, comparison);

    const fromWorst = [
      isLost && hasAmount,
      row.sign === '>' || (hasAmount && !isRecord),
      isLost,
      kind !== 'extra' && !isRecord,
      !isRecord,
      true,
    ];
    return fromWorst.indexOf(true);
  };
  return differences
    .map((difference) => ({ difference, position: positionOf(difference) }))
    .sort((a, b) => a.position - b.position)
    .map(({ difference }) => difference);
}

export function rankOf(
  violation: CheckViolation,
  differences: readonly ResultDifference[],
  comparison: TrialComparator,
): FindingRank {
  const { check, found, allowed, hosts } = violation;
  const changesNothing = comparison.changes(found).length === 0;
  if (check === 'error') return allowed.length > 0 || changesNothing ? 3 : 2;

  const isAcknowledgedInVain = check === 'crash' && allSucceed(found) && changesNothing;
  const dropsWrite = check === 'clock' || check === 'event-order' || isAcknowledgedInVain;
  const overwrites = differences.some((each) => isLostWrite(each, violation, comparison));
  if (dropsWrite || overwrites || hasTwoWinners(violation)) return 1;

  const onlyAddsRows =
    differences.length > 0 && differences.every(({ kind, row }) => kind === 'extra' && row.sign === '+');
  return onlyAddsRows && !allSucceed(found) && hosts === undefined ? 3 : 2;
}

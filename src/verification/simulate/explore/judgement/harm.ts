import { describeReply } from '../../report/describe.ts';
import { type ObservedSideEffect, type TrialComparator, wildcardValue } from '../comparison.ts';
import { multisetDifference } from '../observation.ts';
import { differencesBetween, placeOf, type ResultDifference } from './differences.ts';
import { hasTwoWinners } from './rank.ts';
import { shortenValue, summarizeRow } from './row-summary.ts';
import type { Verdict } from './verdict.ts';

const differencesMax = 3;

const describeCell = (value: string): string =>
  value === wildcardValue ? 'a new value' : shortenValue(value);

/** Several rows with the same wrong value get one sentence, which says how many there are. */
function withoutRepeats(differences: readonly ResultDifference[]): ResultDifference[] {
  const groups = Map.groupBy(differences, (each) =>
    each.kind === 'value' ? `${placeOf(each)} ${each.found} ${each.expected}` : each,
  );
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

function describeDifference(
  difference: ResultDifference,
  baseline: string,
  rows: readonly ObservedSideEffect[] = [],
): string {
  const { cells, sign } = difference.row;
  const place = `\`${placeOf(difference)}\``;
  const row = summarizeRow(cells);

  if (difference.kind === 'value') {
    const found = describeCell(difference.found);
    const expected = describeCell(difference.expected);
    const alike = rows.filter(
      (each) =>
        each.sign === '+' &&
        each.table === difference.row.table &&
        each.fields.get(difference.field) === difference.found,
    );
    const spread = alike.length > 1 ? ` in ${alike.length} rows` : '';
    const example = cells.length > 1 ? ` (row ${row})` : '';
    const path = difference.field.slice(difference.column.length);
    return `\`${placeOf(difference)}${path}\` is ${found}${spread}; ${baseline} it is ${expected}${example}`;
  }

  const thing = sign === '>' ? 'request' : 'row';
  return difference.kind === 'extra'
    ? `${place} has a ${thing} more than ${baseline} (${row})`
    : `${place} lacks a ${thing} that it has ${baseline} (${row})`;
}

/** Says what is wrong with the result. Returns undefined if the violation's title says that already. */
export function describeHarm(verdict: Verdict, comparison: TrialComparator): string | undefined {
  const { violation } = verdict;
  const { check, found, allowed, hosts } = violation;
  const first = allowed[0]?.[1];
  if (first === undefined || hosts !== undefined || check === 'error' || check === 'responses')
    return undefined;

  const differencesFrom = (other: typeof found): ResultDifference[] =>
    differencesBetween(comparison.changes(found), comparison.changes(other));
  const holdsInEveryOrder = (difference: ResultDifference): boolean =>
    allowed
      .slice(0, 2)
      .every(([, order]) =>
        differencesFrom(order).some(
          (each) => describeDifference(each, '') === describeDifference(difference, ''),
        ),
      );
  const baselineOf = (difference: ResultDifference): string => {
    if (check === 'race')
      return holdsInEveryOrder(difference) ? 'in any serial order' : 'in the nearest serial order';
    return `${verdict.baseline?.includes('running') ? 'after' : 'with'} ${verdict.baseline}`;
  };

  const sentences = withoutRepeats(verdict.differences)
    .slice(0, differencesMax)
    .map((each) => describeDifference(each, baselineOf(each), comparison.changes(found)));

  // A retry may rightly repeat a call, so the harm of a half-repeated call is what the second run lacks.
  const [label, twice] = allowed[1] ?? [];
  if (check === 'crash' && twice !== undefined && verdict.excusedAs === undefined) {
    const lacking = differencesFrom(twice).filter((each) => !verdict.differsIn.includes(placeOf(each)));
    sentences.push(...lacking.slice(0, 1).map((each) => describeDifference(each, `after ${label}`)));
  }
  if (hasTwoWinners(violation))
    sentences.splice(1, 0, 'Both calls succeeded; in any serial order one is refused');
  if (sentences.length > 0) return [...new Set(sentences)].join('. ');

  if (check === 'crash') {
    const [lost] = allowed.flatMap(([, { timers }]) => multisetDifference(timers, found.timers));
    return lost && `Work that is due later was lost: ${lost}`;
  }
  if (check === 'race') return undefined;

  const got = describeReply(found.replies.at(-1) ?? { status: 0 });
  const expected = describeReply(first.replies.at(-1) ?? { status: 0 });
  return got === expected
    ? undefined
    : `The response of \`${violation.subject}\` is ${got}; with ${verdict.baseline} it is ${expected}`;
}

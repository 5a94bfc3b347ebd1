import { isPlatformTable } from '../../points.ts';
import { type ExcusedDifference, type FindingRank, isWarningLevelCheck } from '../../report/finding.ts';
import { type FindingIdentity, findingIdentityOf } from '../../report/identity.ts';
import type { TrialComparator } from '../comparison.ts';
import type { CheckResult, CheckViolation } from '../violation.ts';
import { countOfDifferences, differencesBetween, placeOf, type ResultDifference } from './differences.ts';
import { doubtAbout } from './doubts.ts';
import { type Excuse, excuses } from './excuses.ts';
import { rankOf, worstFirst } from './rank.ts';
import { summarizeRow } from './row-summary.ts';

/** What a violation amounts to. */
export interface Verdict extends FindingIdentity {
  readonly violation: CheckViolation;
  /** The differences from `baseline`, the worst first. Excused ones count only if all are. */
  readonly differences: readonly ResultDifference[];
  readonly baseline: string | undefined;
  readonly excused: readonly ExcusedDifference[];
  /** Set if nothing is left to judge. */
  readonly excusedAs: Excuse['kind'] | undefined;
  readonly noise: readonly string[] | undefined;
  /** Why a violation of a check that usually fails is only a warning. */
  readonly doubt: string | undefined;
  readonly isWarning: boolean;
  readonly rank: FindingRank;
}

/** Resolves to the first failure that a check shows, or else to its most telling warning. */
export async function judge(
  result: CheckResult,
  comparison: TrialComparator,
  onExcused: (excused: ExcusedDifference) => void = () => {},
): Promise<Verdict | undefined> {
  const warnings: Verdict[] = [];

  for await (const violation of Symbol.asyncIterator in result ? result : [result]) {
    if (violation === undefined) continue;

    const verdict = verdictOn(violation, comparison);
    for (const excused of verdict.excused) onExcused(excused);
    if (verdict.isWarning) {
      if (verdict.excusedAs !== 'inherent') warnings.push(verdict);
      continue;
    }
    if (violation.waitLonger === undefined) return verdict;

    const later = await judge(violation.waitLonger(), comparison, onExcused);
    if (later?.check !== verdict.check || later.isWarning) return later;

    // A failure that lasts is plainer without the wait. But the recovery may do harm of its own.
    const isNewHarm =
      verdict.differsIn.length > 0 && !later.differsIn.some((place) => verdict.differsIn.includes(place));
    return isNewHarm ? later : verdict;
  }
  return warnings.find(({ excusedAs }) => excusedAs !== 'noise') ?? warnings[0];
}

/** Compares a trial with each allowed result, and looks for an excuse for each difference. */
function compare(violation: CheckViolation, comparison: TrialComparator) {
  const { found, allowed, separateRequests = [] } = violation;
  const trial = { ...violation, comparison };
  const applicable = excuses.filter((excuse) => excuse.holds?.(trial) ?? true);
  const own = comparison.changes(found, 'all');
  const isSeparate = ({ kind, row }: ResultDifference): boolean =>
    row.sign === '>' && separateRequests.some((each) => each === kind);

  return allowed.map(([label, other]) => {
    const all = differencesBetween(own, comparison.changes(other, 'all')).filter(
      (each) => !isSeparate(each),
    );
    const harmful: ResultDifference[] = [];
    const covered: { place: string; row: string; excuse: Excuse }[] = [];
    for (const difference of all) {
      const excuse = applicable.find(({ covers }) => covers(difference, trial));
      if (excuse === undefined) harmful.push(difference);
      else covered.push({ place: placeOf(difference), row: summarizeRow(difference.row.cells), excuse });
    }

    const isAboutRows = violation.disturbance !== undefined;
    const ofOutcome = isAboutRows ? undefined : applicable.find(({ coversOutcome }) => coversOutcome);
    if (ofOutcome !== undefined) covered.push({ place: 'the outcome', row: '', excuse: ofOutcome });

    const isExcused =
      harmful.length === 0 && covered.length > 0 && (isAboutRows || ofOutcome !== undefined);
    return { label, all, harmful, covered, isExcused };
  });
}

export function verdictOn(violation: CheckViolation, comparison: TrialComparator): Verdict {
  const comparisons = compare(violation, comparison);
  const [leastHarmful] = comparisons.toSorted(
    (a, b) => countOfDifferences(a.harmful) - countOfDifferences(b.harmful),
  );
  const [leastExcused] = comparisons
    .filter((each) => each.isExcused)
    .sort((a, b) => a.all.length - b.all.length);
  const nearest = leastExcused ?? leastHarmful;
  const isExcused = nearest?.isExcused === true;

  // A crash is compared with one run. Against two runs, the work that was rightly done once would count as
  // the difference, and accepting the finding would excuse its loss.
  const chosen = violation.check === 'crash' && !isExcused ? comparisons[0] : nearest;
  const { all = [], harmful = [], covered = [] } = chosen ?? {};
  const differences = worstFirst(isExcused ? all : harmful, violation, comparison);

  const kinds = isExcused ? covered.map(({ excuse }) => excuse.kind) : [];
  const excusedAs = (['residue', 'inherent', 'noise'] as const).find((kind) => kinds.includes(kind));
  const reasons = covered.map(({ place, excuse }) => `\`${place}\` may differ: ${excuse.evidence}`);
  const noise = excusedAs === 'noise' ? [...new Set(reasons)].sort() : undefined;
  const doubt = noise?.join('. ') ?? doubtAbout(violation, comparison);

  const { subject, hosts } = violation;
  const named = excusedAs === 'residue' ? { check: excusedAs, subject } : violation;
  const places = named.check === 'error' ? [] : (hosts ?? differences.map(placeOf));
  return {
    ...findingIdentityOf(named, places, circumstanceOf(violation)),
    violation,
    differences,
    baseline: chosen?.label,
    excused: covered.map(({ place, row, excuse }) => ({ subject, place, row, evidence: excuse.evidence })),
    excusedAs,
    doubt,
    noise,
    isWarning: isExcused || doubt !== undefined || isWarningLevelCheck(named.check),
    rank: rankOf(violation, differences, comparison),
  };
}

/** Tells apart the findings of one check and subject that have no differing rows, by what led to them. */
function circumstanceOf({ check, subject, calls, found }: CheckViolation): string {
  const names = [...new Set(calls.map(({ operation }) => operation.name))];
  const partner = names.find((name) => name !== subject);

  if (check === 'stale' || check === 'instances') return `after ${partner ?? 'itself'}`;
  if (check === 'background')
    return `${found.struck ? 'disturbed' : 'after'} ${names.join(' ') || 'start'}`;
  if (check !== 'error') return '';
  if (found.struck !== undefined) return `racing ${partner ?? 'itself'}`;

  const last = found.points.findLast(
    ({ callCount, isAfterResponse }) => callCount === calls.length && !isAfterResponse,
  );
  const tables = last?.tables.filter((table) => !isPlatformTable(table)) ?? [];
  return `${found.replies.at(-1)?.status} at ${tables.join(' ') || 'start'}`;
}

import { isPlatformTable } from '../../points.ts';
import { isWarningLevelCheck } from '../../report/finding.ts';
import { type FindingIdentity, findingIdentityOf } from '../../report/identity.ts';
import type { CheckViolation } from '../checks/check.ts';
import type { TrialComparator } from '../comparison.ts';
import { differencesBetween, placeOf, type ResultDifference } from './differences.ts';
import { noiseEvidenceFor } from './noise.ts';

/** What a violation amounts to. */
export interface Verdict extends FindingIdentity {
  /** The differences from the allowed result of the label `baseline`. Noise is left out, unless all are. */
  readonly differences: readonly ResultDifference[];
  readonly baseline: string | undefined;
  readonly isNoise: boolean;
  readonly noise: readonly string[] | undefined;
  /** Why a violation of a check that usually fails is only a warning. */
  readonly doubt: string | undefined;
  readonly isWarning: boolean;
}

export function verdictOn(violation: CheckViolation, comparison: TrialComparator): Verdict {
  const { check, found, allowed, disturbance } = violation;
  const own = comparison.changes(found, 'all');
  const evidenceFor = (difference: ResultDifference): string | undefined =>
    noiseEvidenceFor(comparison.usage, difference, disturbance ?? 'attempt');

  const comparisons = allowed.map(([label, other]) => {
    const all = differencesBetween(own, comparison.changes(other, 'all')).filter(
      ({ kind, row }) => !(row.sign === '>' && violation.excusedRequests?.includes(kind)),
    );
    return { label, all, harmful: all.filter((difference) => evidenceFor(difference) === undefined) };
  });
  const [nearest] = comparisons.toSorted((a, b) => a.harmful.length - b.harmful.length);
  const isNoise = disturbance !== undefined && nearest?.harmful.length === 0 && nearest.all.length > 0;

  // A crash is compared with one run. Against two runs, the work that was rightly done once would count as
  // the difference, and accepting the finding would excuse its loss.
  const chosen = check === 'crash' && !isNoise ? comparisons[0] : nearest;
  const differences = (isNoise ? chosen?.all : chosen?.harmful) ?? [];
  const places = violation.hosts ?? differences.map(placeOf);

  const reasons = differences.map((each) => `\`${placeOf(each)}\` may differ: ${evidenceFor(each)}`);
  const noise = isNoise ? [...new Set(reasons)].sort() : undefined;
  const doubt = noise?.join('. ') ?? violation.doubt;
  return {
    ...findingIdentityOf(violation, check === 'error' ? [] : places, circumstanceOf(violation)),
    differences,
    baseline: chosen?.label,
    isNoise,
    doubt,
    noise,
    isWarning: doubt !== undefined || isWarningLevelCheck(check),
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

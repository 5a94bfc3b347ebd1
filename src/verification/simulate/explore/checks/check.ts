import type { SimulatedCall } from '../../calls/call.ts';
import { type ComparisonScope, symmetricDifferenceOf, type TrialComparator } from '../comparison.ts';
import type { TrialObservation, VisitedFaultPoint } from '../observation.ts';
import type { ExploredSystemState } from '../state.ts';
import type { AllowedTrialResults, CheckResult, CheckViolation } from '../violation.ts';

/**
 * A check runs trials (single runs of the calls under test) from a system state. It is run again from other
 * states, to confirm a finding and to minimize the call sequence that leads to it.
 */
export type ExplorationCheck = (state: ExploredSystemState) => CheckResult;

export const callDisplayName = ({ operation }: SimulatedCall): string =>
  operation.isTimer ? operation.name : `\`${operation.name}\``;

/** Describes where the fault was injected, such as "after reading `vouchers` (store.ts:38)". */
export function describeFaultLocation({ struck, points }: TrialObservation, namesJob = true): string {
  if (struck === undefined) return '';
  const tables = struck.tables.join(', ');
  const label = `${struck.label.slice(0, -tables.length)}\`${tables}\``;
  const site = describeSite(struck, points);
  const job = namesJob && struck.job !== undefined ? ` in ${struck.job}` : '';
  return `${label}${site}${job}`;
}

/**
 * A function that returns a query's promise without awaiting it is on no stack when the query is sent. The
 * last line that the same call or job was seen at then shows where to look.
 */
function describeSite(struck: VisitedFaultPoint, points: readonly VisitedFaultPoint[]): string {
  if (struck.site !== undefined) return ` (${struck.site})`;

  const isSameWork = ({ service, callCount, job }: VisitedFaultPoint): boolean =>
    service === struck.service && callCount === struck.callCount && job === struck.job;
  const earlier = points.slice(0, points.indexOf(struck) + 1).filter(isSameWork);
  const lastSite = earlier.findLast(({ site }) => site !== undefined)?.site;
  return lastSite === undefined ? '' : ` (later than ${lastSite})`;
}

/**
 * Returns the tables in which a result differs from the most similar allowed result. The list is empty if the
 * result is allowed.
 */
export function differingTables(
  comparison: TrialComparator,
  found: TrialObservation,
  allowed: AllowedTrialResults,
  scope?: ComparisonScope,
  part: 'rows' | 'changes' = 'changes',
): string[] {
  const own = comparison[part](found, scope);
  const differences = allowed.map(([, other]) =>
    symmetricDifferenceOf(own, comparison[part](other, scope)),
  );
  const [nearest = []] = differences.sort((a, b) => a.length - b.length);
  return [...new Set(nearest.map(({ table }) => table))].sort();
}

/** Extracts the name of the job, consumer or saga from a sentence that reports it as unfinished. */
export const unfinishedWorkName = (sentence: string): string =>
  sentence.replace(/^(The|A) | (keeps|is still|has not) .*|\.$/gs, '');

/** Reports background work that a trial has left failing or stuck. */
export function unfinishedWorkViolation(
  found: TrialObservation,
  calls: readonly SimulatedCall[],
  cause: string,
): CheckViolation | undefined {
  const [sentence] = found.unfinished;
  if (sentence === undefined) return undefined;
  const title = `${sentence.slice(0, -1)} after ${cause}`;
  return { check: 'background', subject: unfinishedWorkName(sentence), title, calls, found, allowed: [] };
}

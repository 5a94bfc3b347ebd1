import type { SimulatedCall } from '../../calls/call.ts';
import type { ExplorationCheckName } from '../../report/finding.ts';
import { symmetricDifferenceOf, type TrialComparator, type TrialComparisonOptions } from '../comparison.ts';
import type { TrialObservation } from '../observation.ts';
import type { ExploredSystemState } from '../state.ts';

/** The acceptable results: those of runs without faults, each with a label for the report. */
export type AllowedTrialResults = readonly (readonly [label: string, observation: TrialObservation])[];

export interface CheckViolation {
  readonly check: ExplorationCheckName;
  /**
   * Distinguishes the findings of one check from each other. It contains the name of an operation, and
   * sometimes table names.
   */
  readonly subject: string;
  readonly title: string;
  readonly calls: readonly SimulatedCall[];
  readonly found: TrialObservation;
  readonly allowed: AllowedTrialResults;
}

/**
 * A check runs trials (single runs of the calls under test) from a system state. It is run again from other
 * states, to confirm a finding and to minimize the call sequence that leads to it.
 */
export type ExplorationCheck = (state: ExploredSystemState) => Promise<CheckViolation | undefined>;

export const callDisplayName = ({ operation }: SimulatedCall): string =>
  operation.isTimer ? operation.name : `\`${operation.name}\``;

/** Describes where the fault was injected, such as "after reading `vouchers` (store.ts:38)". */
export function describeFaultLocation({ struck }: TrialObservation, namesJob = true): string {
  if (struck === undefined) return '';
  const tables = struck.tables.join(', ');
  const label = `${struck.label.slice(0, -tables.length)}\`${tables}\``;
  const site = struck.site === undefined ? '' : ` (${struck.site})`;
  const job = namesJob && struck.job !== undefined ? ` in ${struck.job}` : '';
  return `${label}${site}${job}`;
}

/**
 * Returns the tables in which a result differs from the most similar allowed result. The list is empty if the
 * result is allowed.
 */
export function differingTables(
  comparison: TrialComparator,
  found: TrialObservation,
  allowed: AllowedTrialResults,
  leniency?: TrialComparisonOptions,
  part: 'rows' | 'changes' = 'changes',
): string[] {
  const own = comparison[part](found, leniency);
  const differences = allowed.map(([, other]) =>
    symmetricDifferenceOf(own, comparison[part](other, leniency)),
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

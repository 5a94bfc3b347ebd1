import type { Call } from '../../calls/call.ts';
import type { CheckName } from '../../report/finding.ts';
import { type Comparison, differenceOf, type Leniency } from '../comparison.ts';
import type { Observation } from '../observation.ts';
import type { State } from '../state.ts';

/** The acceptable results: those of runs without faults, each with a label for the report. */
export type Allowed = readonly (readonly [label: string, observation: Observation])[];

export interface Violation {
  readonly check: CheckName;
  /** Distinguishes the findings of one check. It names an operation, and sometimes tables. */
  readonly subject: string;
  readonly title: string;
  readonly calls: readonly Call[];
  readonly found: Observation;
  readonly allowed: Allowed;
}

/**
 * A check runs trials from a state. It is run again from other states, to confirm a finding and to shrink its
 * history.
 */
export type Check = (state: State) => Promise<Violation | undefined>;

export const nameOf = ({ operation }: Call): string =>
  operation.isTimer ? operation.name : `\`${operation.name}\``;

/** Describes where the fault was injected, such as "after reading `vouchers` (store.ts:38)". */
export function placeOf({ struck }: Observation): string {
  if (struck === undefined) return '';
  const tables = struck.tables.join(', ');
  const label = `${struck.label.slice(0, -tables.length)}\`${tables}\``;
  return struck.site === undefined ? label : `${label} (${struck.site})`;
}

/** The tables in which a result differs from the nearest allowed one; none if it is allowed. */
export function differingTables(
  comparison: Comparison,
  found: Observation,
  allowed: Allowed,
  leniency?: Leniency,
  part: 'rows' | 'changes' = 'changes',
): string[] {
  const own = comparison[part](found, leniency);
  const differences = allowed.map(([, other]) => differenceOf(own, comparison[part](other, leniency)));
  const [nearest = []] = differences.sort((a, b) => a.length - b.length);
  return [...new Set(nearest.map(({ table }) => table))].sort();
}

/** Extracts the name of the job, consumer or saga from a sentence that reports it as unfinished. */
export const unfinishedWorkName = (sentence: string): string =>
  sentence.replace(/^(The|A) | (keeps|is still|has not) .*|\.$/gs, '');

/** Reports background work that a trial has left failing or stuck. */
export function unfinishedWork(
  found: Observation,
  calls: readonly Call[],
  cause: string,
): Violation | undefined {
  const [sentence] = found.unfinished;
  if (sentence === undefined) return undefined;
  const title = `${sentence.slice(0, -1)} after ${cause}`;
  return { check: 'background', subject: unfinishedWorkName(sentence), title, calls, found, allowed: [] };
}

import { type Leaf, leavesOf } from '../calls/values.ts';
import { limits } from './limits.ts';
import type { Observation } from './observation.ts';

/**
 * The data that a handler is likely to branch on. Calls that run the same statements may still differ in
 * it: one for a free plan and one for a paid plan, or one far below a quota and one just below it.
 */
export interface Circumstances {
  /** The states, roles and kinds in the rows that the call read or wrote, such as `status=paid`. */
  readonly labels: readonly string[];
  /** How many rows each read returned, and the small numbers in those rows. */
  readonly amounts: string;
}

/**
 * Matches label-like values, such as `paid`. It excludes generated strings and ids, which have digits, and
 * boundary-length strings, which consist of `x`.
 */
const label = /^(?!x+$)[a-z][a-z_.-]{1,23}$/i;
const idField = /(^|_)id$|Id$/;

const fieldOf = ({ path }: Leaf): string => String(path.at(-1));
const isLabel = ({ value }: Leaf): boolean => typeof value === 'boolean' || label.test(String(value ?? 0));
const isAmount = (leaf: Leaf): boolean =>
  /^\d{1,3}$/.test(String(leaf.value)) && !idField.test(fieldOf(leaf));

export function circumstancesOf({ points, added, removed }: Observation): Circumstances {
  const reads = points.flatMap(({ rows, isRelease }) => (rows === undefined || isRelease ? [] : [rows]));
  const read = leavesOf(reads.map((rows) => rows.slice(0, limits.rowsPerReadMax)));
  const labelsOf = (leaves: readonly Leaf[], sign: string): string[] =>
    leaves.filter(isLabel).map((leaf) => `${fieldOf(leaf)}${sign}${leaf.value}`);

  const labels = [...labelsOf([...read, ...leavesOf(removed)], '='), ...labelsOf(leavesOf(added), ':=')];
  const numbers = new Set(read.filter(isAmount).map(({ value }) => value));
  return {
    labels: [...new Set(labels)].sort(),
    amounts: `${reads.map(({ length }) => length)} ${[...numbers]}`,
  };
}

import { type Level, levels } from '../records.ts';
import { idParts } from '../store/record-id.ts';
import type { ReadableSlice } from './archive.ts';
import type { Selection } from './query-string.ts';

/** A WHERE suffix for a column of ids or origins. It is empty if all sources match. */
export type OriginCondition = (column: string) => string;

/** Filters by source and level, using ids alone. Returns undefined if no source in the slice matches. */
export function originCondition(
  slice: ReadableSlice,
  filter: Selection,
  wanted: readonly Level[] = [],
): OriginCondition | undefined {
  const sources = slice.sourcesOf(filter);
  if (sources?.length === 0) return undefined;
  const { marks, perPlace } = idParts;
  const marked = wanted.map((level) => levels.indexOf(level));
  // Only internal numbers are interpolated into the SQL, never user input.
  return (column) => {
    const from =
      sources === undefined ? '' : ` AND ${column} % ${perPlace} / ${marks} IN (${sources.join()})`;
    return marked.length === 0 ? from : `${from} AND ${column} % ${marks} IN (${marked.join()})`;
  };
}

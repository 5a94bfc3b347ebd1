import { type Level, levels } from '../records.ts';
import { idParts } from '../store/record-id.ts';
import type { ReadableSlice } from './archive.ts';

interface OriginFilter {
  readonly levels: readonly Level[];
  readonly services: readonly string[];
  readonly instances: readonly string[];
}

/** A WHERE suffix for a column of ids or origins. It is empty if all sources match. */
export type OriginCondition = (column: string) => string;

/** Filters by source and level, using ids alone. Returns undefined if no source in the slice matches. */
export function originCondition(slice: ReadableSlice, filter: OriginFilter): OriginCondition | undefined {
  const sources = slice.sourcesOf(filter.services, filter.instances);
  if (sources?.length === 0) return undefined;
  const { marks, perPlace } = idParts;
  const marked = filter.levels.map((level) => levels.indexOf(level));
  // Only internal numbers are interpolated into the SQL, never user input.
  return (column) => {
    const from =
      sources === undefined ? '' : ` AND ${column} % ${perPlace} / ${marks} IN (${sources.join()})`;
    return marked.length === 0 ? from : `${from} AND ${column} % ${marks} IN (${marked.join()})`;
  };
}

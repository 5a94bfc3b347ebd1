import type { Dot } from './record.ts';

/** A version vector: for each origin, the sequence up to which all its records are included. */
export type VersionVector = ReadonlyMap<string, number>;

export function sequenceOf(vector: VersionVector, origin: string): number {
  return vector.get(origin) ?? 0;
}

export function includesRecord(vector: VersionVector, { origin, sequence }: Dot): boolean {
  return sequenceOf(vector, origin) >= sequence;
}

export function includesAllRecords(vector: VersionVector, dots: Iterable<Dot>): boolean {
  for (const dot of dots) if (!includesRecord(vector, dot)) return false;
  return true;
}

/** Whether the version vector `one` includes every record that `two` does. */
export function dominatesVector(one: VersionVector, two: VersionVector): boolean {
  for (const [origin, sequence] of two) if (sequenceOf(one, origin) < sequence) return false;
  return true;
}

export function raiseSequence(vector: Map<string, number>, origin: string, sequence: number): void {
  if (sequence > sequenceOf(vector, origin)) vector.set(origin, sequence);
}

export function recordIdsOf(vector: VersionVector): Dot[] {
  return Array.from(vector, ([origin, sequence]) => ({ origin, sequence }));
}

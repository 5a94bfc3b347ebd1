import type { RecordId } from './record.ts';

/** A version vector: for each incarnation, the sequence up to which all its records are included. */
export type VersionVector = ReadonlyMap<string, number>;

export function versionVectorEntryOf(vector: VersionVector, origin: string): number {
  return vector.get(origin) ?? 0;
}

export function versionVectorIncludesRecord(
  vector: VersionVector,
  { origin, sequence }: RecordId,
): boolean {
  return versionVectorEntryOf(vector, origin) >= sequence;
}

/** Whether the version vector `one` includes every record that `two` does. */
export function dominatesVector(one: VersionVector, two: VersionVector): boolean {
  for (const [origin, sequence] of two) if (versionVectorEntryOf(one, origin) < sequence) return false;
  return true;
}

export function advanceVersionVector(vector: Map<string, number>, origin: string, sequence: number): void {
  if (sequence > versionVectorEntryOf(vector, origin)) vector.set(origin, sequence);
}

export function versionVectorToRecordIds(vector: VersionVector): RecordId[] {
  return Array.from(vector, ([origin, sequence]) => ({ origin, sequence }));
}

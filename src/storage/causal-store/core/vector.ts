import type { Dot } from './record.ts';

/** A version vector: for each origin, the sequence up to which all its records are included. */
export type Vector = ReadonlyMap<string, number>;

export function sequenceOf(vector: Vector, origin: string): number {
  return vector.get(origin) ?? 0;
}

export function coversDot(vector: Vector, { origin, sequence }: Dot): boolean {
  return sequenceOf(vector, origin) >= sequence;
}

export function coversAll(vector: Vector, dots: Iterable<Dot>): boolean {
  for (const dot of dots) if (!coversDot(vector, dot)) return false;
  return true;
}

/** Whether the version vector `one` includes every record that `two` does. */
export function includes(one: Vector, two: Vector): boolean {
  for (const [origin, sequence] of two) if (sequenceOf(one, origin) < sequence) return false;
  return true;
}

export function raiseSequence(vector: Map<string, number>, origin: string, sequence: number): void {
  if (sequence > sequenceOf(vector, origin)) vector.set(origin, sequence);
}

export function dotsOf(vector: Vector): Dot[] {
  return Array.from(vector, ([origin, sequence]) => ({ origin, sequence }));
}

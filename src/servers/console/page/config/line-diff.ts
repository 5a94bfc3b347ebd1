import { diffArrays } from 'diff';

/** One line in the diff between two texts. */
export interface DiffLine {
  /** `was` marks a line that is only in the earlier text, and `is` one that is only in the later text. */
  readonly kind: 'same' | 'was' | 'is';
  readonly text: string;
  /** The line number in the later text, from 1, or undefined for a removed line. */
  readonly number: number | undefined;
}

export function lineDiff(earlier: string, later: string): DiffLine[] {
  let number = 0;
  return diffArrays(earlier.split('\n'), later.split('\n')).flatMap(({ added, removed, value }) =>
    value.map((text): DiffLine => {
      if (removed) return { kind: 'was', text, number: undefined };
      number += 1;
      return { kind: added ? 'is' : 'same', text, number };
    }),
  );
}

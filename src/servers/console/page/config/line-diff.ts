/** One line in the diff between two texts. */
export interface DiffLine {
  /** `was` marks a line that is only in the earlier text, and `is` one that is only in the later text. */
  readonly kind: 'same' | 'was' | 'is';
  readonly text: string;
  /** The line number in the later text, from 1, or undefined for a removed line. */
  readonly number: number | undefined;
}

/**
 * If both texts have more differing lines than this, all of those lines are reported as replaced, since a
 * minimal diff would be unreadable anyway.
 */
const comparedMax = 1_000;

/** Computes a minimal line diff, using the longest common subsequence. */
export function lineDiff(earlier: string, later: string): DiffLine[] {
  const was = earlier.split('\n');
  const is = later.split('\n');
  let start = 0;
  while (start < Math.min(was.length, is.length) && was[start] === is[start]) start += 1;
  let end = 0;
  while (end < Math.min(was.length, is.length) - start && was.at(-1 - end) === is.at(-1 - end)) end += 1;
  const middle = [was.slice(start, was.length - end), is.slice(start, is.length - end)] as const;
  const kinds = [
    ...Array<'same'>(start).fill('same'),
    ...changesBetween(...middle),
    ...Array<'same'>(end).fill('same'),
  ];
  let wasAt = 0;
  let isAt = 0;
  return kinds.map((kind) => {
    const text = (kind === 'was' ? was[wasAt] : is[isAt]) ?? '';
    if (kind !== 'is') wasAt += 1;
    if (kind !== 'was') isAt += 1;
    return { kind, text, number: kind === 'was' ? undefined : isAt };
  });
}

function changesBetween(was: readonly string[], is: readonly string[]): DiffLine['kind'][] {
  if (Math.max(was.length, is.length) > comparedMax)
    return [...was.map(() => 'was' as const), ...is.map(() => 'is' as const)];
  /** The length of the longest common subsequence of each pair of suffixes. */
  const common = Array.from({ length: was.length + 1 }, () => new Uint16Array(is.length + 1));
  const at = (a: number, b: number): number => common[a]?.[b] ?? 0;
  for (let a = was.length - 1; a >= 0; a--) {
    const row = common[a] as Uint16Array;
    for (let b = is.length - 1; b >= 0; b--)
      row[b] = was[a] === is[b] ? at(a + 1, b + 1) + 1 : Math.max(at(a + 1, b), at(a, b + 1));
  }
  const kinds: DiffLine['kind'][] = [];
  for (let [a, b] = [0, 0]; a < was.length || b < is.length; ) {
    const kind =
      a < was.length && b < is.length && was[a] === is[b]
        ? 'same'
        : b >= is.length || (a < was.length && at(a + 1, b) >= at(a, b + 1))
          ? 'was'
          : 'is';
    kinds.push(kind);
    if (kind !== 'is') a += 1;
    if (kind !== 'was') b += 1;
  }
  return kinds;
}

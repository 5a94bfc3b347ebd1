import { expect, it } from 'vitest';
import { resolveNotFoundReads } from './absent.ts';
import { VectorClocks } from './clocks.ts';
import { SessionOrderedHistory } from './layout.ts';
import { computeReadsFrom } from './reads-from.ts';
import { randomCausalHistory } from './testing/random-history.ts';
import { acknowledgedWrites } from './writes.ts';

const seeds = 2_000;

it('incremental sweeps give the same vector clocks as one sweep with all sources known', () => {
  let swept = 0;
  for (let seed = 0; seed < seeds; seed++) {
    const layout = new SessionOrderedHistory(randomCausalHistory(seed, 70));
    const { source, bad } = computeReadsFrom(layout);
    const known = source.slice();
    const clocks = new VectorClocks(layout);
    const settled = resolveNotFoundReads(layout, source, clocks, acknowledgedWrites(layout));
    if (bad !== undefined || settled.type !== 'settled') continue;
    if (source.some((write, read) => write !== known[read])) swept++;
    const afresh = new VectorClocks(layout);
    expect(afresh.sweep(source)).toBe(true);
    expect(entriesOf(clocks, layout), `randomCausalHistory(${seed}, 70)`).toEqual(
      entriesOf(afresh, layout),
    );
  }
  expect(swept).toBeGreaterThan(seeds / 20);
});

function entriesOf(
  clocks: VectorClocks,
  { count, sessionCount }: SessionOrderedHistory,
): readonly number[] {
  return Array.from({ length: count * sessionCount }, (_, index) =>
    clocks.entry(Math.floor(index / sessionCount), index % sessionCount),
  );
}

import { describe, expect, it } from 'vitest';
import type { TimestampedInstanceVersion, WatcherObservations } from './messages.ts';
import { checkWatcherAccuracy, hasNoWatcherErrors } from './verdict.ts';

const moments = (
  ...of: readonly (readonly [version: number, atMs: number])[]
): TimestampedInstanceVersion[] => of.map(([version, atMs]) => ({ index: 7, version, atUs: atMs * 1_000 }));

// The four versions are: ready, draining, gone and restarted.
const made = moments([1, 0], [2, 4_000], [3, 8_000], [4, 12_000]);
const listedUs = new Map([[7, 9_000_000]]);
const outage = { fromUs: 7_000_000, listedUs, settleUs: 10_000_000 };

function seen(
  of: TimestampedInstanceVersion[],
  list: WatcherObservations['list'] = [[7, 4]],
): WatcherObservations {
  return { moments: of, openedUs: 8_500_000, equalViews: 0, list };
}

describe('the verdict', () => {
  it('the verdict is exact when each change is seen once, in order, and the list is right', () => {
    const verdict = checkWatcherAccuracy(made, [
      seen(moments([1, 5], [2, 4_003], [3, 8_004], [4, 12_005])),
    ]);
    expect(verdict).toMatchObject({ made: 3, seen: 3, missed: 0, repeated: 0 });
    expect(verdict.latencies.map(({ ms }) => ms)).toEqual([3, 4, 5]);
    expect(hasNoWatcherErrors(verdict)).toBe(true);
  });

  it.each([
    ['missed', moments([1, 5], [2, 4_003], [4, 12_005])],
    ['repeated', moments([1, 5], [2, 4_003], [2, 4_004], [3, 8_004], [4, 12_005])],
    ['repeated', moments([1, 5], [2, 4_003], [3, 8_004], [2, 8_005], [4, 12_005])],
    ['invented', moments([1, 5], [2, 4_003], [3, 8_004], [4, 12_005], [5, 12_006])],
    ['wrongLists', moments([1, 5], [2, 4_003], [3, 8_004], [4, 12_005])],
  ] as const)('counts one error of the kind %s', (what, of) => {
    const verdict = checkWatcherAccuracy(made, [seen([...of], what === 'wrongLists' ? [] : [[7, 4]])]);
    expect(verdict[what]).toBe(1);
    expect(hasNoWatcherErrors(verdict)).toBe(false);
  });

  it('counts duplicate views and nonexistent instances', () => {
    const exact = moments([1, 5], [2, 4_003], [3, 8_004], [4, 12_005]);
    expect(checkWatcherAccuracy(made, [{ ...seen(exact), equalViews: 2 }]).repeated).toBe(2);
    const stranger = { index: 8, version: 1, atUs: 1 };
    const verdict = checkWatcherAccuracy(made, [seen([...exact, stranger], [...seen(exact).list, [8, 1]])]);
    expect(verdict).toMatchObject({ invented: 1, wrongLists: 1 });
  });

  it('excuses a superseded change only around an outage', () => {
    const withoutGoodbye = [seen(moments([1, 5], [2, 4_003], [4, 12_005]))];
    expect(checkWatcherAccuracy(made, withoutGoodbye, outage)).toMatchObject({ missed: 0, overtaken: 1 });
    const earlier = { ...outage, settleUs: 3_000_000 };
    expect(checkWatcherAccuracy(made, withoutGoodbye, earlier)).toMatchObject({ missed: 1, overtaken: 0 });
    const withoutDraining = [seen(moments([1, 5], [3, 8_004], [4, 12_005]))];
    expect(checkWatcherAccuracy(made, withoutDraining, outage)).toMatchObject({ missed: 0, overtaken: 1 });
    const later = { ...outage, fromUs: 8_500_000 };
    expect(checkWatcherAccuracy(made, withoutDraining, later)).toMatchObject({ missed: 1, overtaken: 0 });
    const sooner = [{ ...seen(moments([1, 5], [3, 8_004], [4, 12_005])), openedUs: 7_300_000 }];
    const back = { ...outage, listedUs: new Map([[7, 7_600_000]]) };
    expect(checkWatcherAccuracy(made, sooner, back)).toMatchObject({ missed: 1, overtaken: 0 });
  });

  it('counts an unseen final change as missed even during an outage', () => {
    const verdict = checkWatcherAccuracy(
      made.slice(0, 3),
      [seen(moments([1, 5], [2, 4_003]), [[7, 2]])],
      outage,
    );
    expect(verdict).toMatchObject({ missed: 1, overtaken: 0, wrongLists: 1 });
  });
});

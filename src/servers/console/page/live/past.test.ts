import { expect, it } from 'vitest';
import { noTables } from '../../core/difference.ts';
import type { ServiceRow, Tables } from '../../wire.ts';
import { figuresOf, fillIn, freeze, momentsBetween, remember } from './past.ts';

const tablesAt = (perS: number): Tables => ({
  ...noTables,
  services: { shop: { service: 'shop', perS } as ServiceRow },
});
const known = (): (number | null | undefined)[] => figuresOf('shop', 0, 60_000).map(({ row }) => row?.perS);

it('fills in what happened while nobody saw the page, and forgets nothing that the console has', () => {
  for (const atMs of [1_000, 2_000, 9_000]) remember({ atMs, tables: tablesAt(atMs) });
  expect(known()).toEqual([1_000, 2_000, 9_000]);
  // The console began anew after the first second, and told more than the page has seen.
  const deltas = [3_000, 8_000].map((atMs) => {
    const { services } = tablesAt(atMs);
    return { atMs, set: { services }, gone: {} };
  });
  fillIn({ atMs: 2_000, tables: tablesAt(2_000), deltas });
  expect(known()).toEqual([1_000, 2_000, 3_000, 8_000, 9_000]);
  // One that knows nothing yet takes nothing away.
  fillIn({});
  expect(known()).toHaveLength(5);
});

it('has the very moment at which the view was frozen', () => {
  const live = { atMs: 101_000, tables: tablesAt(2) };
  for (const moment of [{ atMs: 100_000, tables: tablesAt(1) }, live]) remember(moment);
  freeze(live);
  expect(momentsBetween(0, live.atMs).at(-1)).toEqual(live);
});

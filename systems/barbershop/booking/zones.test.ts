import { IANAZone } from 'luxon';
import { expect, it } from 'vitest';
import { offsetTableOf } from './zones.ts';

const nowMs = Date.parse('2020-06-01T00:00Z');

it('lists the instants at which the clocks change, for ten years on either side', () => {
  const { offsets, until } = offsetTableOf('Europe/Berlin', nowMs);
  expect(offsets.slice(0, 3)).toEqual([
    { from: '2010-01-01T00:00:00.000Z', minutes: 60 },
    { from: '2010-03-28T01:00:00.000Z', minutes: 120 },
    { from: '2010-10-31T01:00:00.000Z', minutes: 60 },
  ]);
  expect(until).toBe('2031-01-01T00:00:00.000Z');
});

it.each(['UTC', 'Australia/Lord_Howe', 'Africa/Casablanca', 'Africa/Cairo', 'Pacific/Apia'])(
  'agrees with the rules of %s on every day',
  (name) => {
    const zone = IANAZone.create(name);
    const { offsets, until } = offsetTableOf(name, nowMs);
    const listedAt = (atMs) => offsets.findLast(({ from }) => Date.parse(from) <= atMs).minutes;

    const [fromMs, ...changesMs] = offsets.map(({ from }) => Date.parse(from));
    const instants = changesMs.flatMap((atMs) => [atMs - 1_000, atMs]);
    for (let atMs = fromMs; atMs < Date.parse(until); atMs += 86_400_000) instants.push(atMs);
    expect(instants.filter((atMs) => listedAt(atMs) !== zone.offset(atMs))).toEqual([]);
  },
);

import { IANAZone } from 'luxon';
import { expect, it } from 'vitest';
import { instantsOf } from './wall-time.ts';

it.each([
  ['Europe/Berlin', '2027-07-01T10:00', 'none', ['07-01T08:00']],
  ['Europe/Berlin', '2027-03-28T03:00', 'none', ['03-28T01:00']],
  ['Europe/Berlin', '2027-03-28T02:30', 'none', []],
  ['Europe/Berlin', '2027-03-28T02:30', 'next', ['03-28T01:00']],
  ['Europe/Berlin', '2027-03-28T02:30', 'shifted', ['03-28T01:30']],
  ['Europe/Berlin', '2027-10-31T02:30', 'next', ['10-31T00:30', '10-31T01:30']],
  ['Australia/Lord_Howe', '2027-10-03T02:15', 'next', ['10-02T15:30']],
  ['Pacific/Apia', '2011-12-30T12:00', 'next', ['12-30T10:00']],
])('converts %s %s by the rule %s', (name, wall, rule, expected) => {
  const zone = { offsetMsAt: (atMs) => IANAZone.create(name).offset(atMs) * 60_000 };
  const instants = instantsOf(Date.parse(`${wall}Z`), zone, rule);
  expect(instants.map((atMs) => new Date(atMs).toISOString().slice(5, 16))).toEqual(expected);
});

import { expect, it } from 'vitest';
import { epochMillisecondsOf, millisecondsOf } from './times.ts';

it.each([
  ['P1W2DT3H4M5.006S', 788_645_006],
  ['-PT1S', -1_000],
  ['PT0.0000001S', 1],
])('reads the Duration %s as %d ms', (text, ms) => {
  expect(millisecondsOf('The delay', Temporal.Duration.from(text))).toBe(ms);
});

it.each(['P1M', 'P1Y'])('refuses the Duration %s, whose length varies', (text) => {
  expect(() => millisecondsOf('The delay', Temporal.Duration.from(text))).toThrow(
    `The delay cannot be ${text}`,
  );
});

it('reads a number, a Date and an Instant as the same time', () => {
  const times = [7, new Date(7), Temporal.Instant.fromEpochMilliseconds(7)];
  expect(times.map(epochMillisecondsOf)).toEqual([7, 7, 7]);
});

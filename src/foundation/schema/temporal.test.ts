import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import {
  decodePayload,
  encodeOutput,
  encodePassedOutput,
  encodePayload,
  markAsTransformed,
} from './index.ts';

const day = Temporal.PlainDate.from('2030-01-02');
const instant = Temporal.Instant.from('2030-01-02T03:04:05.006Z');
/** What a polyfill makes, on a Node without Temporal. */
const polyfilledDay = new (class {
  [Symbol.toStringTag] = 'Temporal.PlainDate';
  toString = () => '2030-01-02';
})();

it.each([
  ['a date', z.iso.date(), day, '2030-01-02'],
  ['a date of a polyfill', z.iso.date(), polyfilledDay, '2030-01-02'],
  ['a date of valibot', v.pipe(v.string(), v.isoDate()), day, '2030-01-02'],
  ['a time', z.iso.datetime(), instant, '2030-01-02T03:04:05.006Z'],
  ['a Date', z.date(), instant, '2030-01-02T03:04:05.006Z'],
  ['a duration', z.iso.duration(), Temporal.Duration.from({ hours: 1 }), 'PT1H'],
  ['a list', z.array(z.object({ due: z.string().nullable() })), [{ due: day }], [{ due: '2030-01-02' }]],
  ['a union', z.union([z.int(), z.object({ due: z.iso.date() })]), { due: day }, { due: '2030-01-02' }],
  ['a text to transform', z.string().transform((text) => text.replaceAll('-', '')), day, '20300102'],
])('hands a Temporal value to the schema of %s as its text', async (_, schema, given, json) => {
  expect(await encodeOutput(schema, given)).toEqual({ value: json });

  const { text } = await encodePayload(schema, given);
  expect(JSON.stringify((await decodePayload(schema, text)).value)).toBe(JSON.stringify(json));
});

it('refuses a Temporal value whose text the schema does not take', async () => {
  const { problems } = await encodeOutput(z.object({ due: z.iso.date() }), { due: instant });
  expect(problems).toEqual([{ field: 'due', message: expect.stringContaining('ISO date') }]);
});

const Invoice = z.object({
  due: z.iso.date().transform((text) => Temporal.PlainDate.from(text).add('P30D')),
});

it('does not transform a Temporal result again by way of its text', async () => {
  const sent = { due: '2030-01-01' };
  const input = Invoice.parse(sent);
  markAsTransformed(Invoice, input, sent);

  expect(await encodePassedOutput(Invoice, input)).toEqual({ value: { due: '2030-01-31' } });
  expect(await encodePassedOutput(Invoice, { due: input.due.add('P1D') })).toEqual({
    problems: [{ field: 'due', message: expect.stringContaining('the same transform twice') }],
  });
});

const wholeSecond = '2030-01-02T03:04:05';
const threeDecimals = z.iso.datetime({ precision: 3 });

it.each([
  ['any time', z.iso.datetime(), new Date(`${wholeSecond}Z`), `${wholeSecond}.000Z`],
  [
    'a time of valibot',
    v.pipe(v.string(), v.isoTimestamp()),
    new Date(`${wholeSecond}Z`),
    `${wholeSecond}.000Z`,
  ],
  ['whole seconds', z.iso.datetime({ precision: 0 }), new Date(`${wholeSecond}Z`), `${wholeSecond}Z`],
  ['any time', z.iso.datetime(), Temporal.Instant.from(`${wholeSecond}Z`), `${wholeSecond}Z`],
  ['three decimals', threeDecimals, Temporal.Instant.from(`${wholeSecond}Z`), `${wholeSecond}.000Z`],
  ['three decimals', threeDecimals, Temporal.Instant.from(`${wholeSecond}.12Z`), `${wholeSecond}.120Z`],
  [
    'a union',
    z.union([z.int(), threeDecimals]),
    Temporal.Instant.from(`${wholeSecond}Z`),
    `${wholeSecond}.000Z`,
  ],
  [
    'a length',
    threeDecimals.transform((text) => text.length),
    Temporal.Instant.from(`${wholeSecond}Z`),
    24,
  ],
])('gives a schema of %s a text of the time that it takes: %#', async (_, schema, given, json) => {
  expect(await encodeOutput(schema, given)).toEqual({ value: json });

  const { text } = await encodePayload(schema, given);
  expect(await decodePayload(schema, text)).toMatchObject({ value: json });
});

it('gives each time in a row its own text', async () => {
  const Row = z.object({ exact: threeDecimals.nullable(), any: z.iso.datetime(), date: z.date() });
  const time = Temporal.Instant.from(`${wholeSecond}Z`);
  const long = `${wholeSecond}.000Z`;

  expect(
    await encodeOutput(z.array(Row), [
      { exact: time, any: time, date: time },
      { exact: null, any: new Date(long), date: new Date(long) },
    ]),
  ).toEqual({
    value: [
      { exact: long, any: `${wholeSecond}Z`, date: long },
      { exact: null, any: long, date: long },
    ],
  });
});

it.each([
  ['a day', z.iso.date(), new Date(0), 'ISO date'],
  ['whole seconds', z.iso.datetime({ precision: 0 }), new Date(1_500), 'ISO datetime'],
  ['any time', z.iso.datetime(), new Date(Number.NaN), 'expected string'],
  ['a later Date', z.date().min(new Date(1)), new Date(0), 'Too small'],
  [
    'a shifted Date',
    z.iso.datetime().transform((text) => new Date(Date.parse(text) + 1)),
    new Date(0),
    'twice',
  ],
])('refuses a Date for the schema of %s, with the reason', async (_, schema, given, reason) => {
  expect((await encodeOutput(schema, given)).problems).toEqual([
    { field: '', message: expect.stringContaining(reason) },
  ]);
});

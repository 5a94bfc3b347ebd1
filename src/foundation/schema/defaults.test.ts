import { toStandardJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { z as zod3 } from 'zod/v3';
import { withDates, withSchemaDefaults } from './index.ts';

const Seats = z.object({ seats: z.int().default(1) });
const Room = v.object({ seats: v.optional(v.number(), 1) });

it.each([
  ['a field', Seats, {}, { seats: 1 }],
  ['valibot', v.array(v.nullable(Room)), [{}, null], [{ seats: 1 }, null]],
  ['a wrapped schema of valibot', toStandardJsonSchema(Room), {}, { seats: 1 }],
  ['zod 3', zod3.object({ seats: zod3.number().default(1) }).array(), [{}], [{ seats: 1 }]],
  ['a list', z.object({ all: z.array(Seats).optional() }), { all: [{}] }, { all: [{ seats: 1 }] }],
  ['a record', z.record(z.string(), Seats), { a: {} }, { a: { seats: 1 } }],
  ['an intersection', z.object({}).and(Seats), {}, { seats: 1 }],
  ['a transformed default', z.object({ n: z.int().default(2).transform(String) }), {}, { n: '2' }],
  ['a date', withDates(z.object({ at: z.date().default(new Date(0)) })), {}, { at: new Date(0).toJSON() }],
  [
    'the branch of a union',
    z
      .discriminatedUnion('is', [z.object({ is: z.literal('a') }), Seats.extend({ is: z.literal('b') })])
      .array(),
    [{ is: 'a' }, { is: 'b' }],
    [{ is: 'a' }, { is: 'b', seats: 1 }],
  ],
  [
    'a value that the schema would change or refuse',
    Seats.extend({
      cents: z.int().transform((n) => n * 100),
      name: z.email(),
      added: z.coerce.string(),
    }).strict(),
    { cents: 500, name: 'ada', removed: true },
    { cents: 500, name: 'ada', removed: true, seats: 1 },
  ],
])('adds the defaults for %s', (_, schema, stored, expected) => {
  expect(withSchemaDefaults(schema, Object.freeze(stored))).toEqual(expected);
});

it.each([
  [Seats, { seats: null }],
  [Seats.transform(({ seats }) => ({ count: seats })), { count: 3 }],
  [
    v.pipe(
      Room,
      v.transform(({ seats }) => ({ count: seats })),
    ),
    { count: 3 },
  ],
])('returns the stored object if no field is absent (%#)', (schema, stored) => {
  expect(withSchemaDefaults(schema, stored)).toBe(stored);
});

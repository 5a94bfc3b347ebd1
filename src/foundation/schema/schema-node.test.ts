import { toStandardJsonSchema } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { z as zod3 } from 'zod/v3';
import { nonJsonFields, outputsOfPart, transformsOf, withSchemaDefaults } from './index.ts';

const valibotFields = [
  ['picklist', v.picklist(['a', 1]), 'a'],
  ['enum', v.enum({ A: 'a' }), 'a'],
  ['literal', v.literal('a'), 'a'],
  ['value', v.pipe(v.string(), v.value('a')), 'a'],
  ['record', v.record(v.picklist(['a']), v.picklist(['b'])), { a: 'b' }],
  ['variant', v.variant('is', [v.object({ is: v.picklist(['a']) })]), { is: 'a' }],
  ['tuple', v.tuple([v.nullish(v.picklist(['a']), 'a')]), ['a']],
];

const zodFields = (zod) => [
  ['enum', zod.enum(['a']), 'a'],
  ['native enum', zod.nativeEnum({ A: 1 }), 1],
  ['literal', zod.literal('a'), 'a'],
  ['union', zod.discriminatedUnion('is', [zod.object({ is: zod.enum(['a']) })]), { is: 'a' }],
];

it.each([
  ...valibotFields.flatMap(([name, field, value]) => [
    [`valibot's ${name}`, v.object({ field }), value],
    [`valibot's wrapped ${name}`, toStandardJsonSchema(v.object({ field })), value],
  ]),
  ...zodFields(z).map(([name, field, value]) => [`zod's ${name}`, z.object({ field }), value]),
  ...zodFields(zod3).map(([name, field, value]) => [`zod 3's ${name}`, zod3.object({ field }), value]),
])('walks a schema that has plain values among its parts: %s', (_, schema, field) => {
  const value = { field };

  expect(nonJsonFields(schema, 'input', 'input')).toEqual([]);
  expect(nonJsonFields(schema, 'output', 'output')).toEqual([]);
  expect(transformsOf(schema)).toEqual([]);
  expect(withSchemaDefaults(schema, value)).toBe(value);
  expect(outputsOfPart(schema, schema, value).objects).toEqual(new Set([value]));
});

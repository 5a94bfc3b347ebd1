import * as z from 'zod';
import { didYouMean } from '../../foundation/std/index.ts';
import { type ConfigPath, describeValue, type Problem } from './problem.ts';

/** Building blocks for config schemas: zod schemas with custom error messages and metadata for editors. */

/** The keywords that JSON Schema has for a value (draft 2020-12). */
type JsonSchema = Readonly<Record<string, unknown>>;

/** The argument of an error function. `input` is the invalid value. */
export type ValidationIssue = { readonly input?: unknown };

/**
 * Returns a schema that validates a value with one predicate. `what` completes the error message "it must
 * be".
 */
export function schemaFromPredicate<T>(
  what: string,
  test: (value: unknown) => boolean,
  json: JsonSchema = {},
): z.ZodType<T> {
  const schema = z.custom<T>(test, {
    error: ({ input }: ValidationIssue) =>
      input === undefined
        ? `is missing: it must be ${what}`
        : `must be ${what}, not ${describeValue(input)}`,
  });
  return schema.meta(json);
}

export function wholeNumberSchema(min: number, max: number, remark = ''): z.ZodType<number> {
  const isIn = (value: unknown): boolean =>
    Number.isInteger(value) && (value as number) >= min && (value as number) <= max;
  const json = { type: 'integer', minimum: min, maximum: max };
  return schemaFromPredicate(`a whole number from ${min} to ${max}${remark}`, isIn, json);
}

export function boundedNumberSchema(max: number, what: string): z.ZodType<number> {
  const isIn = (value: unknown): boolean =>
    Number.isFinite(value) && (value as number) > 0 && (value as number) <= max;
  return schemaFromPredicate(`${what}, more than 0 and at most ${max}`, isIn, {
    type: 'number',
    exclusiveMinimum: 0,
    maximum: max,
  });
}

export function textPatternSchema(what: string, pattern: RegExp): z.ZodType<string> {
  const test = (value: unknown): boolean => typeof value === 'string' && pattern.test(value);
  return schemaFromPredicate(what, test, { type: 'string', pattern: pattern.source });
}

export function enumSchema<const T extends string>(...values: readonly T[]): z.ZodType<T> {
  const known = values.map((value) => JSON.stringify(value)).join(', ');
  return schemaFromPredicate(`one of ${known}`, (value) => values.includes(value as T), { enum: values });
}

export const booleanSchema = schemaFromPredicate<boolean>(
  'true or false',
  (value) => typeof value === 'boolean',
  {
    type: 'boolean',
  },
);

export function listSchema<T>(what: string, item: z.ZodType<T>, lengthMax: number): z.ZodType<T[]> {
  return z
    .array(item, {
      error: ({ input }: ValidationIssue) => `must be a list of ${what}, not ${describeValue(input)}`,
    })
    .max(lengthMax, { error: `can hold at most ${lengthMax} ${what}` });
}

/** An object with exactly these keys. The message of an unknown-keys issue has one line for each key. */
export function objectSchema<Shape extends z.ZodRawShape>(what: string, shape: Shape) {
  const known = Object.keys(shape);
  return z.strictObject(shape, {
    error: (issue) => {
      if (issue.code !== 'unrecognized_keys') return `must be ${what}, not ${describeValue(issue.input)}`;
      const unknown = (issue as { keys?: readonly string[] }).keys ?? [];
      return unknown.map((key) => unknownKey(key, known)).join('\n');
    },
  });
}

function unknownKey(key: string, known: readonly string[]): string {
  const guess = didYouMean(key, known);
  return guess === '' ? `is not known here. Known: ${known.join(', ')}.` : `is not known here.${guess}`;
}

export function recordSchema<T>(what: string, key: z.ZodType<string>, value: z.ZodType<T>) {
  return z.record(key, value, {
    error: (issue) => `must be an object of ${what}, not ${describeValue(issue.input)}`,
  });
}

/** Validates a value, and returns each issue as a sentence with its path. `path` leads to the value. */
export function validationProblems(schema: z.ZodType, value: unknown, path: ConfigPath = []): Problem[] {
  return schema.safeParse(value).error?.issues.flatMap((issue) => problemsOf(issue, path)) ?? [];
}

function problemsOf(issue: z.core.$ZodIssue, prefix: ConfigPath): Problem[] {
  const path = [...prefix, ...issue.path.map((key) => (typeof key === 'number' ? key : String(key)))];
  if (issue.code === 'unrecognized_keys') {
    const messages = issue.message.split('\n');
    return issue.keys.map((key, index) => ({
      path: [...path, key],
      atKey: true,
      message: messages[index] ?? 'is not known here.',
    }));
  }
  if (issue.code === 'invalid_key') {
    return issue.issues.map(({ message }) => ({ path, atKey: true, message }));
  }
  if (issue.code === 'invalid_union') {
    // For `{ ... } or false`, the object's problems are more useful than the fact that it is not false.
    return (issue.errors[0] ?? []).flatMap((inner) => problemsOf(inner, path));
  }
  return [{ path, message: issue.message }];
}

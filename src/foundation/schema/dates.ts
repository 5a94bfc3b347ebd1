import type { StandardSchemaV1 } from '@standard-schema/spec';
import { temporalTypeOf } from '../std/index.ts';
import { isObject, type ObjectFields } from './json.ts';
import { validationLimits } from './limits.ts';
import {
  type FieldPath,
  fieldProblemsOf,
  issuePathOf,
  type Schema,
  type ValidationResult,
} from './schema.ts';

/** What zod and valibot add to an issue: the expected type, and the issues of each branch of a union. */
interface Issue extends StandardSchemaV1.Issue {
  readonly expected?: unknown;
  readonly errors?: readonly (readonly Issue[])[];
  readonly issues?: readonly Issue[];
}

/**
 * Validates a value that has arrived as JSON. Where the schema rejects an RFC 3339 timestamp because it
 * expects a `Date`, it gets the `Date`. Where it rejects a Temporal value, or a `Date` in place of a text, it
 * gets that value's text. A value that is valid as it stands is never reinterpreted.
 */
export async function validateJson<T>(
  schema: Schema<unknown, T>,
  json: unknown,
): Promise<ValidationResult<T>> {
  const first = schema['~standard'].validate(json);
  // The fast path avoids `await`, which would cost more than the validation. Most schemas are synchronous,
  // and most values are valid.
  if (!('then' in first) && first.issues === undefined) return first;
  const { result } = await validateWithDates(schema, json, first);
  return result.issues === undefined ? result : { problems: fieldProblemsOf(result.issues) };
}

/**
 * Returns `json` with a `Date` wherever the schema accepts or produces a `Date`. The schema's transforms do
 * not affect the result.
 */
export async function restoreDates(schema: Schema, json: unknown): Promise<unknown> {
  const { input, result } = await validateWithDates(schema, json);
  return result.issues === undefined ? restoreParsedDates(json, result.value) : input;
}

/** Returns the library's own result, and the input with the dates that led to it. */
export async function validateWithDates<T>(
  schema: Schema<unknown, T>,
  json: unknown,
  first = schema['~standard'].validate(json),
): Promise<{ input: unknown; result: StandardSchemaV1.Result<T> }> {
  let input = json;
  const converted: FieldPath[][] = [];

  for (let round = 1; ; round++) {
    const result = await (round === 1 ? first : schema['~standard'].validate(input));
    if (result.issues === undefined) {
      const issues = converted.flat().flatMap((path) => shiftedTimeIssuesAt(path, json, result.value));
      return { input, result: issues.length > 0 ? { issues } : result };
    }

    const replacements = result.issues.flatMap((issue) => replacementsFor(issue, input, json));
    if (replacements.length === 0 || round === validationLimits.dateRoundsMax) return { input, result };
    input = withReplacements(input, replacements, 0);
    converted.push(replacements.map(({ path }) => path));
  }
}

/** Another form of the time at a path, which the schema may accept. */
interface Replacement {
  readonly path: FieldPath;
  readonly value: unknown;
}

const fieldAt = (root: unknown, path: FieldPath): unknown =>
  path.reduce((each, key) => (isObject(each) ? each[key as string] : undefined), root);

const timeTypeOf = (value: unknown): string | undefined =>
  value instanceof Date ? 'Date' : temporalTypeOf(value);

/**
 * If a transform turns the text of a time into another time of that type, the given one may be its result
 * already.
 */
function shiftedTimeIssuesAt(path: FieldPath, given: unknown, parsed: unknown): Issue[] {
  const before = fieldAt(given, path);
  const type = timeTypeOf(before);
  if (type === undefined) return [];

  const after = fieldAt(parsed, path);
  if (timeTypeOf(after) !== type || textsOf(after)[0] === textsOf(before)[0]) return [];

  const message = `could pass through the same transform twice: pass the text of the ${type} to transform it`;
  return [{ path, message }];
}

/** Returns the texts of a time, its own first. A Date has three decimals, and an Instant the fewest. */
function textsOf(time: unknown): string[] {
  if (time instanceof Date) {
    const text = time.toJSON() as string | null;
    return text === null ? [] : [text, text.replace(/\.?0*Z$/, 'Z')];
  }

  const type = temporalTypeOf(time);
  if (type !== 'Instant') return type === undefined ? [] : [String(time)];
  return [String(time), new Date((time as { epochMilliseconds: number }).epochMilliseconds).toJSON()];
}

/** `value` is what the schema has rejected, and `given` what the caller had in its place. */
function otherFormOf(value: unknown, given: unknown, { expected }: Issue): unknown {
  if (temporalTypeOf(value) !== undefined) return String(value);
  if (value instanceof Date) return /\bstring\b/i.test(String(expected)) ? textsOf(value)[0] : undefined;
  if (/\bdate\b/i.test(String(expected))) return dateOf(value);

  const [ownText, otherText] = textsOf(given);
  return value === ownText && otherText !== ownText ? otherText : undefined;
}

function replacementsFor(issue: Issue, parent: unknown, givenParent: unknown): Replacement[] {
  const path = issuePathOf(issue);
  const value = fieldAt(parent, path);
  const given = fieldAt(givenParent, path);
  const otherForm = otherFormOf(value, given, issue);
  if (otherForm !== undefined) return [{ path, value: otherForm }];

  // arktype has `errors` too, but as one flat list.
  const branches = Array.isArray(issue.errors) ? issue.errors.filter(Array.isArray) : [issue.issues ?? []];
  const found = branches.map((issues: readonly Issue[]) =>
    issues.map((each) => replacementsFor(each, value, given)),
  );
  // Picks the union branch in which every issue is about a time.
  const best = found.find((branch) => branch.every((replacements) => replacements.length > 0));
  return (best ?? found.flat()).flat().map((inner) => ({ ...inner, path: [...path, ...inner.path] }));
}

/** Copies each object on the paths once, so a long list of dates costs linear time. */
function withReplacements(value: unknown, replacements: readonly Replacement[], depth: number): unknown {
  const own = replacements.find(({ path }) => path.length === depth);
  if (own !== undefined || !isObject(value)) return own?.value ?? value;

  const copy = (Array.isArray(value) ? [...value] : { ...value }) as ObjectFields;
  for (const [key, group] of Map.groupBy(replacements, ({ path }) => String(path[depth]))) {
    if (Object.hasOwn(copy, key)) copy[key] = withReplacements(copy[key], group, depth + 1);
  }
  return copy;
}

/** Returns `json` with a `Date` wherever the value that was parsed from it has one. */
export function restoreParsedDates(json: unknown, parsed: unknown): unknown {
  if (parsed instanceof Date) return dateOf(json) ?? json;
  if (!isObject(json) || !isObject(parsed)) return json;
  if (Array.isArray(json)) return json.map((item, index) => restoreParsedDates(item, parsed[index]));
  return Object.fromEntries(
    Object.entries(json).map(([key, each]) => [key, restoreParsedDates(each, parsed[key])]),
  );
}

const timestamp = /^((?:\d{4}|[+-]\d{6})-\d\d-(\d\d))T\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/i;

function dateOf(text: unknown): Date | undefined {
  const [whole, date, day] = (typeof text === 'string' && timestamp.exec(text)) || [];
  if (whole === undefined || Number.isNaN(Date.parse(whole))) return undefined;
  // Date.parse reads February 30 as a day in March.
  return new Date(`${date}T00:00:00Z`).getUTCDate() === Number(day) ? new Date(whole) : undefined;
}

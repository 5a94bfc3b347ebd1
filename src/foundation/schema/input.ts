import { validateJson, validateWithDates } from './dates.ts';
import { firstDifferingField } from './difference.ts';
import { isObject, toJson } from './json.ts';
import { validationLimits } from './limits.ts';
import { toJsonQuickly } from './plain-json.ts';
import {
  type FieldPath,
  type FieldProblem,
  fieldProblemAt,
  type Schema,
  type ValidationResult,
} from './schema.ts';

type EncodedInput<T> =
  | { readonly value: T; readonly json: unknown; readonly problems?: undefined }
  | { readonly problems: readonly FieldProblem[] };

/**
 * Validates a value for a receiver that validates it again. Returns the schema's output, and JSON data from
 * which `validateEncodedInput` produces the same output, so that a transform takes effect once. Fields that
 * the schema ignores are left out, and generated defaults are fixed.
 */
export async function validateAndEncodeInput<T>(
  schema: Schema<unknown, T>,
  given: unknown,
): Promise<EncodedInput<T>> {
  const checked = await validateJson(schema, given);
  if (checked.problems !== undefined) return checked;
  const { value } = checked;

  const problemsWith = async (json: unknown): Promise<readonly FieldProblem[] | undefined> => {
    // The round trip may throw, because a transform can fail on its own output.
    const back = await validateEncodedInput(schema, json).catch(() => ({
      problems: [fieldProblemAt([], changed)],
    }));
    if (back.problems !== undefined) return back.problems;
    const path = firstDifferingField(value ?? null, back.value ?? null, false);
    return path && [fieldProblemAt(path, changed)];
  };

  const output = toJsonQuickly(value);
  if ((await problemsWith(output.json ?? null)) === undefined) return { value, json: output.json ?? null };

  const input = toJson(given);
  let problems: readonly FieldProblem[] | undefined;
  const candidates: (() => unknown)[] = [
    () => withDefaults(input.json, output.json),
    () => input.json,
    // The schema may take a time only in another text than its own.
    async () => withDefaults(toJson((await validateWithDates(schema, given)).input).json, output.json),
  ];
  for (const candidate of candidates) {
    let json: unknown = (await candidate()) ?? null;
    problems = await problemsWith(json);
    if (problems !== undefined) continue;

    const unused = new Map(extraFields(json, output.json, []).map((path) => [JSON.stringify(path), path]));
    if (unused.size > validationLimits.fieldTrialsMax) {
      return {
        problems: [
          fieldProblemAt([], `has over ${validationLimits.fieldTrialsMax} fields that the schema drops`),
        ],
      };
    }
    for (const path of unused.values()) {
      const smaller = without(json, path);
      if ((await problemsWith(smaller)) === undefined) json = smaller;
    }
    return { value, json };
  }

  return { problems: [input.problems, output.problems].find(({ length }) => length > 0) ?? problems ?? [] };
}

/** Validates what `validateAndEncodeInput` has encoded. JSON has no `undefined`, so `null` may mean that. */
export async function validateEncodedInput<T>(
  schema: Schema<unknown, T>,
  json: unknown,
): Promise<ValidationResult<T>> {
  const checked = await validateJson(schema, json);
  if (json !== null || checked.problems === undefined) return checked;

  const absent = await validateJson(schema, undefined);
  return absent.problems === undefined ? absent : checked;
}

const changed = 'would not arrive as it was sent: its schema yields another value each time';

/** Returns the input with the fields that exist only in the schema's output, which are its defaults. */
function withDefaults(input: unknown, output: unknown): unknown {
  if (!isObject(input) || !isObject(output)) return input;
  if (Array.isArray(input)) return input.map((item, index) => withDefaults(item, output[index]));
  const own = Object.entries(input).map(([key, each]) => [key, withDefaults(each, output[key])]);
  return { ...output, ...Object.fromEntries(own) };
}

/**
 * Returns the paths of the fields that are in the input but not in the schema's output. A path that passes
 * through an array applies to every item of the array.
 */
function extraFields(input: unknown, output: unknown, path: FieldPath): FieldPath[] {
  if (!isObject(input)) return [];
  const inner = (key: string | number): unknown => (isObject(output) ? output[key] : undefined);
  if (Array.isArray(input)) return input.flatMap((item, index) => extraFields(item, inner(index), path));
  return Object.entries(input).flatMap(([key, each]) => [
    ...(inner(key) === undefined ? [[...path, key]] : []),
    ...extraFields(each, inner(key), [...path, key]),
  ]);
}

function without(json: unknown, path: FieldPath): unknown {
  if (!isObject(json)) return json;
  if (Array.isArray(json)) return json.map((item) => without(item, path));
  const entries = Object.entries(json).flatMap(([key, each]) => {
    if (key !== path[0]) return [[key, each]];
    return path.length === 1 ? [] : [[key, without(each, path.slice(1))]];
  });
  return Object.fromEntries(entries);
}

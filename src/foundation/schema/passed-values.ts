/** Keeps a schema's output from passing through a transform again when it is given to another schema. */
import { validateJson } from './dates.ts';
import { firstDifferingField } from './difference.ts';
import { isObject, toJson } from './json.ts';
import { encodeOutput } from './output.ts';
import { valueAt, withValuesAt } from './places.ts';
import { toJsonQuickly } from './plain-json.ts';
import { fieldProblemAt, type Schema, type ValidationResult } from './schema.ts';
import {
  recordedResultsIn,
  resultsOfAppliedTransforms,
  type TransformResult,
  unrecordedArgumentsOf,
} from './transform-results.ts';
import { isSameFunction, isTransformedFurther, type SchemaTransform, transformsOf } from './transforms.ts';

/**
 * Prepares a value for a receiver that parses it, as that of an event, a job or a call does. Where parsing
 * would change a transform's result, the transform's argument takes its place. If that is unknown, or would
 * yield another result, the value is refused.
 */
export async function preparePassedInput(
  schema: Schema | undefined,
  given: unknown,
): Promise<ValidationResult<unknown>> {
  const results = recordedResultsIn(schema, given);
  return (await inputThatYields(results, schema, given)) ?? (await refusalOf(results)) ?? { value: given };
}

/**
 * Like `encodeOutput`, for a value that may be, or may contain, another schema's output. A field that has
 * been through its only transform is checked and stays as it is. One that is transformed further is refused.
 * `applied` are the transforms that the value has been through, where the caller knows them.
 */
export async function encodePassedOutput(
  schema: Schema | undefined,
  given: unknown,
  applied: readonly SchemaTransform[] = [],
): Promise<ValidationResult<unknown>> {
  const results =
    applied.length > 0
      ? resultsOfAppliedTransforms(schema, given, applied)
      : recordedResultsIn(schema, given);
  if (results.length === 0) return encodeOutput(schema, given);

  const input = await inputThatYields(results, schema, given);
  if (input !== undefined) return encodeOutput(schema, input.value);

  const original = toJsonQuickly(given).json;
  const encoded = await encodeOutput(schema, given);
  if (encoded.problems !== undefined) return encoded;

  const all = transformsOf(schema, given);
  const repeated = [...new Set(results.map(({ transform }) => transform))];
  const { combined = [], sole = [] } = Object.groupBy(results, ({ transform }) =>
    isTransformedFurther(transform, all, repeated) ? 'combined' : 'sole',
  );

  const kept = sole
    .filter(({ value }) => value !== undefined)
    .map(({ path }) => ({ path, value: valueAt(original, path) }));
  return (await refusalOf(combined)) ?? { value: withValuesAt(encoded.value, kept) };
}

/** Returns `given`, or a copy with the transforms' arguments, if parsing it yields the results. */
async function inputThatYields(
  results: readonly TransformResult[],
  schema: Schema | undefined,
  given: unknown,
): Promise<{ readonly value: unknown } | undefined> {
  if (schema === undefined || results.length === 0) return { value: given };

  const yieldsResults = async (candidate: unknown): Promise<boolean> => {
    // A transform may throw on its own result.
    const parsed = await validateJson(schema, candidate).catch(() => undefined);
    if (parsed === undefined || parsed.problems !== undefined) return false;
    return results.every(
      ({ path, value }) => !firstDifferingField(value, valueAt(parsed.value, path), false),
    );
  };
  if (await yieldsResults(given)) return { value: given };

  const known = results.flatMap(({ path, argument }) => (argument ? { path, value: argument.value } : []));
  const restored = withValuesAt(given, known);
  return known.length > 0 && (await yieldsResults(restored)) ? { value: restored } : undefined;
}

/** Returns a refusal if a transform would change its own result. */
async function refusalOf(
  results: readonly TransformResult[],
): Promise<ValidationResult<never> | undefined> {
  for (const { transform, path, value } of results) {
    if (await changesValue(transform, value))
      return { problems: [fieldProblemAt([...path], repeatedMessage)] };
  }
  return undefined;
}

const repeatedMessage =
  "would pass through the same transform twice: leave it out of the receiver's schema";

/** Values are compared as JSON, because a stored or received result has lost its class. */
async function changesValue({ run }: SchemaTransform, value: unknown): Promise<boolean> {
  if (run === undefined || value === undefined || value === null) return false;

  const before = toJson(value, true).json;
  try {
    return firstDifferingField(toJson(await run(value), true).json, before, false) !== undefined;
  } catch {
    // A transform that cannot take its own result is left for validation to report.
    return false;
  }
}

/**
 * Finds a transform of `schema` whose unrecorded arguments in `inputs` all equal results that it has produced
 * in the source's output, and which would change them again.
 */
export async function transformOfCopiedValues(
  source: { readonly schema: Schema | undefined; readonly output: unknown },
  schema: Schema | undefined,
  inputs: readonly unknown[],
): Promise<SchemaTransform | undefined> {
  const recorded = recordedResultsIn(source.schema, source.output);
  // A primitive that is the whole output has no holder by which it could be recorded.
  const whole = isObject(source.output)
    ? []
    : transformsOf(source.schema).map((transform) => ({ transform, value: source.output }));

  for (const transform of transformsOf(schema)) {
    const shared = [...recorded, ...whole].filter((each) => isSameFunction(each.transform, transform));
    const results = new Set(shared.map(({ value }) => value));
    const given = inputs.flatMap((input) => unrecordedArgumentsOf(transform, input));
    if (!given.every((value) => results.has(value))) continue;

    for (const value of given) {
      if (await changesValue(transform, value)) return transform;
    }
  }
  return undefined;
}

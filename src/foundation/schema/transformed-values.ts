/** Recognizes a schema's output when it, or a copy of its values, is passed to another schema. */
import { isObject } from './json.ts';
import { encodeOutput } from './output.ts';
import type { Schema, ValidationResult } from './schema.ts';
import { rememberTransformArguments, restoreTransformArguments } from './transform-arguments.ts';
import {
  changesValue,
  encodeTransformedOutput,
  type SchemaTransform,
  transformsByObject,
  transformsOf,
  valuesAt,
} from './transforms.ts';

interface AppliedTransform {
  readonly transform: SchemaTransform;
  readonly results: readonly unknown[];
}

const appliedByObject = new WeakMap<object, readonly AppliedTransform[]>();

/**
 * Remembers which transforms have produced the fields of each object in a schema's output. `source` is what
 * the schema has parsed, if that is at hand.
 */
export function markAsTransformed(schema: Schema | undefined, output: unknown, source?: unknown): void {
  if (transformsOf(schema).length === 0) return;
  if (source !== undefined) rememberTransformArguments(schema, source, output);

  for (const [object, transforms] of transformsByObject(schema, output)) {
    const applied = transforms.map((transform) => ({
      transform,
      results: valuesAt(object, transform.path),
    }));
    appliedByObject.set(object as object, applied);
  }
}

/** Returns the transforms that a marked object has been through, except those of fields assigned since. */
function appliedTransformsOf(value: unknown): SchemaTransform[] | undefined {
  const isUnchanged = ({ transform, results }: AppliedTransform): boolean =>
    valuesAt(value, transform.path).every((each, index) => each === results[index]);

  const applied = isObject(value) ? appliedByObject.get(value) : undefined;
  return applied?.filter(isUnchanged).map(({ transform }) => transform);
}

/**
 * Like `encodeOutput`, for a value that may be, or may contain, another schema's output. `applied` are the
 * transforms that it has been through, if the caller knows them.
 */
export async function encodePassedOutput(
  schema: Schema | undefined,
  value: unknown,
  applied: readonly SchemaTransform[] = appliedTransformsOf(value) ?? [],
): Promise<ValidationResult<unknown>> {
  if (applied.length > 0) return encodeTransformedOutput(schema, value, applied);
  return encodeOutput(schema, await restoreTransformArguments(schema, value));
}

/**
 * Finds a transform of `schema` whose arguments in `inputs` are all results that it has already produced in
 * the source's output, and which would change them again.
 */
export async function transformOfCopiedValues(
  source: { readonly schema: Schema | undefined; readonly output: unknown },
  schema: Schema | undefined,
  inputs: readonly unknown[],
): Promise<SchemaTransform | undefined> {
  for (const transform of transformsOf(schema)) {
    const shared = transformsOf(source.schema).filter(({ run }) => run === transform.run);
    const results = new Set(shared.flatMap(({ path }) => valuesAt(source.output, path)));
    const given = inputs.flatMap((input) => valuesAt(input, transform.path));
    if (!given.every((value) => value === undefined || results.has(value))) continue;

    for (const input of inputs) {
      // A transform that cannot take its own result is left for validation to report.
      if (await changesValue(transform, input).catch(() => false)) return transform;
    }
  }
  return undefined;
}

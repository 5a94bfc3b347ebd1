/**
 * Records which values a transform has produced. An object is known by its identity, and a primitive by that
 * of its holder, so no value is guessed.
 */
import { isObject, isPlainData } from './json.ts';
import { anyKey, matchesPattern, type Place, placesAt, valueAt } from './places.ts';
import type { Schema } from './schema.ts';
import { isSameFunction, type SchemaTransform, transformsOf } from './transforms.ts';

/** A value that a schema is about to give to the transform that has produced it. */
export interface TransformResult extends Place {
  readonly transform: SchemaTransform;
  /** What the value was made from. It is unknown if the value was stored, or was sent by another service. */
  readonly argument?: { readonly value: unknown } | undefined;
}

type TransformRun = Pick<TransformResult, 'transform' | 'value' | 'argument'>;

const runsByOwner = new WeakMap<object, Map<string | undefined, TransformRun[]>>();

function ownerOf({ path, holder, value }: Place): { owner: object | undefined; key: string | undefined } {
  return isObject(value) ? { owner: value, key: undefined } : { owner: holder, key: path.at(-1) };
}

function runsAt(place: Place): TransformRun[] {
  const { owner, key } = ownerOf(place);
  const runs = owner === undefined ? undefined : runsByOwner.get(owner)?.get(key);
  // A field that has been assigned since holds no result.
  return runs?.filter(({ value }) => value === place.value) ?? [];
}

const runOf = (transform: SchemaTransform, place: Place): TransformRun | undefined =>
  runsAt(place).find((run) => isSameFunction(run.transform, transform));

/** Records the transformed fields of a schema's output. `source` is what it has parsed, if that is known. */
export function markAsTransformed(schema: Schema | undefined, output: unknown, source?: unknown): void {
  for (const transform of transformsOf(schema, output)) {
    for (const place of placesAt(output, transform.path)) {
      const { owner, key } = ownerOf(place);
      const argument = source === undefined ? undefined : { value: valueAt(source, place.path) };
      // An unchanged value may have matched a branch of a union that has no transform.
      const isUnchanged = argument !== undefined && argument.value === place.value;
      if (owner === undefined || isUnchanged) continue;

      // A transform may return the same object for many requests, so its earlier run is forgotten.
      const others = runsAt(place).filter((run) => !isSameFunction(run.transform, transform));
      const runs = runsByOwner.get(owner) ?? new Map<string | undefined, TransformRun[]>();
      runs.set(key, [...others, { transform, value: place.value, argument }]);
      runsByOwner.set(owner, runs);
    }
  }
}

/** Returns the recorded results that `schema` would give to their own transforms again. */
export function recordedResultsIn(schema: Schema | undefined, given: unknown): TransformResult[] {
  return transformsOf(schema, given).flatMap((transform) =>
    placesAt(given, transform.path).flatMap((place) => {
      const run = runOf(transform, place);
      return run === undefined ? [] : { ...place, transform, argument: run.argument };
    }),
  );
}

/** Like `recordedResultsIn`, for a value that is known to have been through the transforms `applied`. */
export function resultsOfAppliedTransforms(
  schema: Schema | undefined,
  given: unknown,
  applied: readonly SchemaTransform[],
): TransformResult[] {
  return transformsOf(schema, given).flatMap((transform) => {
    const same = applied.filter((each) => isSameFunction(each, transform));
    return placesAt(given, transform.path)
      .filter(({ path }) => same.some((each) => matchesPattern(path, each.path)))
      .map((place) => ({ ...place, transform }));
  });
}

/** Returns the values that a transform would get and that are not recorded as its results. */
export function unrecordedArgumentsOf(transform: SchemaTransform, given: unknown): unknown[] {
  return placesAt(given, transform.path)
    .filter((place) => place.value !== undefined && runOf(transform, place) === undefined)
    .map(({ value }) => value);
}

/** Returns the transforms that have produced parts of a value, for a receiver whose schema is not at hand. */
export function transformsAppliedTo(given: unknown): SchemaTransform[] {
  const found = new Map<string, SchemaTransform>();
  const visited = new Set<unknown>();

  const visit = (place: Place, pattern: readonly string[]): void => {
    for (const { transform } of runsAt(place)) {
      found.set(JSON.stringify([pattern, transform.fingerprint]), { ...transform, path: pattern });
    }

    const { value } = place;
    if (!isObject(value) || !isPlainData(value) || visited.has(value)) return;
    visited.add(value);
    for (const field of placesAt(value, [anyKey])) {
      visit(field, [...pattern, ...(Array.isArray(value) ? [anyKey] : field.path)]);
    }
    visited.delete(value);
  };

  visit({ path: [], holder: undefined, value: given }, []);
  return [...found.values()];
}

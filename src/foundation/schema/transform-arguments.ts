/**
 * The receiver of an event, a job or a call parses what it gets. If that is the result of one of its own
 * transforms, it is sent the transform's argument instead, so that the transform takes effect once.
 */
import { validateJson } from './dates.ts';
import { firstDifferingField } from './difference.ts';
import { isObject } from './json.ts';
import type { Schema } from './schema.ts';
import type { TransformFunction } from './schema-node.ts';
import { keysMatching, transformsOf } from './transforms.ts';

/** One run of a transform. */
interface TransformRun {
  readonly run: TransformFunction | undefined;
  readonly argument: unknown;
  readonly result: unknown;
}

interface Place {
  readonly path: readonly string[];
  /** The object or list that has the value under the last key of the path. */
  readonly holder: object | undefined;
  readonly value: unknown;
}

/** A result is known by its identity, or if it is a primitive, by that of its holder. No value is guessed. */
const runsByOwner = new WeakMap<object, Map<string | undefined, TransformRun[]>>();

function ownerOf({ path, holder, value }: Place): { owner: object | undefined; key: string | undefined } {
  return isObject(value) ? { owner: value, key: undefined } : { owner: holder, key: path.at(-1) };
}

/** Remembers from which value in `source` each transformed field of the schema's output was made. */
export function rememberTransformArguments(
  schema: Schema | undefined,
  source: unknown,
  output: unknown,
): void {
  for (const { path, run } of transformsOf(schema)) {
    for (const place of placesAt(output, path)) {
      const { owner, key } = ownerOf(place);
      if (owner === undefined) continue;

      const runs = runsByOwner.get(owner) ?? new Map<string | undefined, TransformRun[]>();
      const added = { run, argument: valueAt(source, place.path), result: place.value };
      // A transform may return the same object for many requests, so its earlier run is forgotten.
      const others = runs.get(key)?.filter((each) => each.run !== run) ?? [];
      runsByOwner.set(owner, runs.set(key, [...others, added]));
    }
  }
}

/**
 * Returns a value that `schema` parses without changing the results of its own transforms in `given` again.
 * That is `given` itself unless parsing would change them, and their arguments are known to yield them.
 */
export async function restoreTransformArguments(
  schema: Schema | undefined,
  given: unknown,
): Promise<unknown> {
  const results = transformsOf(schema).flatMap(({ path, run }) =>
    placesAt(given, path).flatMap((place) => {
      const { owner, key } = ownerOf(place);
      const runs = owner && runsByOwner.get(owner)?.get(key);
      const known = runs?.find((each) => each.run === run && each.result === place.value);
      return known ? { ...place, argument: known.argument } : [];
    }),
  );
  if (schema === undefined || results.length === 0) return given;

  const keepsResults = async (candidate: unknown): Promise<boolean> => {
    // A transform may throw on its own result.
    const parsed = await validateJson(schema, candidate).catch(() => undefined);
    if (parsed === undefined || parsed.problems !== undefined) return false;
    return results.every(
      ({ path, value }) => !firstDifferingField(value, valueAt(parsed.value, path), false),
    );
  };
  if (await keepsResults(given)) return given;

  const restored = withArguments(given, results, 0);
  return (await keepsResults(restored)) ? restored : given;
}

function placesAt(root: unknown, pattern: readonly string[]): Place[] {
  let places: Place[] = [{ path: [], holder: undefined, value: root }];
  for (const wanted of pattern) {
    places = places.flatMap(({ path, value: holder }) => {
      if (!isObject(holder)) return [];
      return keysMatching(holder, wanted).map((key) => ({
        path: [...path, key],
        holder,
        value: holder[key],
      }));
    });
  }
  return places;
}

const valueAt = (root: unknown, path: readonly string[]): unknown =>
  path.reduce((value, key) => (isObject(value) ? value[key] : undefined), root);

/** Copies the objects on the way to each place, because the caller still uses them. */
function withArguments(
  value: unknown,
  places: readonly (Place & { readonly argument: unknown })[],
  depth: number,
): unknown {
  const own = places.find(({ path }) => path.length === depth);
  if (own !== undefined) return own.argument;
  if (places.length === 0 || !isObject(value)) return value;

  const byKey = Map.groupBy(places, ({ path }) => path[depth]);
  const restore = (each: unknown, key: string): unknown =>
    withArguments(each, byKey.get(key) ?? [], depth + 1);
  if (Array.isArray(value)) return value.map((each, index) => restore(each, String(index)));
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, restore(each, key)]));
}

/**
 * Records which values a transform has produced. A value is known by the identity of its holder, and an
 * object also by its own, so no value is guessed.
 */
import { isObject } from '../json.ts';
import type { Schema } from '../schema.ts';
import type { Transform } from '../transforms.ts';
import { type Place, pathOf, rootPlaceOf, valueAt } from './places.ts';
import { contentsOf, hasContents } from './snapshot.ts';
import { transformPlacesOf } from './transform-places.ts';

export interface TransformResult {
  readonly value: unknown;
  readonly transforms: readonly Transform[];
  /** What the value was made from. It is unknown if the value was stored, or was sent by another service. */
  readonly argument?: { readonly value: unknown } | undefined;
  /** The parse that has produced the value. It is repeated to test the transform, and is never sent. */
  readonly origin?: { readonly parse: RecordedParse; readonly place: Place } | undefined;
}

export interface RecordedParse {
  readonly schema: Schema;
  readonly source: unknown;
}

const resultsByHolder = new WeakMap<object, Map<unknown, TransformResult>>();

/** These have no argument, because a transform may return the same object for the requests of many users. */
const objectResults = new WeakMap<
  object,
  Pick<TransformResult, 'transforms' | 'origin'> & { contents: readonly unknown[] }
>();

/** An item is known by its value, so that it is still known after the list has been sorted. */
const slotOf = ({ holder, key, value }: Place): unknown => (Array.isArray(holder) ? value : key);

export function recordResult(
  place: Place,
  transforms: readonly Transform[],
  { argument, origin }: Pick<TransformResult, 'argument' | 'origin'> = {},
): void {
  const { holder, value } = place;
  const results = resultsByHolder.get(holder) ?? new Map<unknown, TransformResult>();
  resultsByHolder.set(holder, results.set(slotOf(place), { value, transforms, argument, origin }));
  if (isObject(value)) objectResults.set(value, { transforms, origin, contents: contentsOf(value) });
}

/** A field that has been assigned since, and an object that has been edited, are new values. */
export function recordedResultAt(place: Place): TransformResult | undefined {
  const { holder, value } = place;
  const object = isObject(value) ? objectResults.get(value) : undefined;
  if (object !== undefined && !hasContents(value, object.contents)) return undefined;

  const result = resultsByHolder.get(holder)?.get(slotOf(place));
  if (result !== undefined && result.value === value) return result;
  return object && { value, transforms: object.transforms, origin: object.origin };
}

/**
 * Records the transformed parts of a schema's output. `source` is what the schema has parsed, if that is
 * known. Only the returned place shows that a primitive output is a result. The fields at `keptPaths`
 * were results in `source` already.
 */
export function markAsTransformed(
  schema: Schema | undefined,
  output: unknown,
  source?: unknown,
  keptPaths: readonly (readonly string[])[] = [],
): Place {
  const root = rootPlaceOf(output);
  const places = transformPlacesOf(schema, root);
  if (schema === undefined || places.length === 0) return root;

  const kept = new Set(keptPaths.map((path) => JSON.stringify(path)));
  const parse = { schema, source };
  for (const { place, transforms, outer } of places) {
    // The holders within another transform's result may be shared by many requests too.
    const isKnown = source !== undefined && outer === undefined;
    const isKept = kept.size > 0 && kept.has(JSON.stringify(pathOf(place)));
    const argument = isKnown ? { value: valueAt(source, place) } : undefined;
    const origin = isKnown && !isKept ? { parse, place } : undefined;

    const isUnchanged = !isObject(place.value) && argument?.value === place.value;
    if (isKept || !isUnchanged) recordResult(place, transforms, { argument, origin });
  }
  return root;
}

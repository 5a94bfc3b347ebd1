/**
 * Records which values a transform has produced. A value is known by the identity of its holder, and an
 * object also by its own, so no value is guessed.
 */
import { isObject } from './json.ts';
import { type Place, rootPlaceOf, valueAt } from './places.ts';
import type { Schema } from './schema.ts';
import { transformPlacesOf } from './transform-places.ts';
import type { Transform } from './transforms.ts';

export interface TransformResult {
  readonly value: unknown;
  readonly transforms: readonly Transform[];
  /** What the value was made from. It is unknown if the value was stored, or was sent by another service. */
  readonly argument?: { readonly value: unknown } | undefined;
}

const resultsByHolder = new WeakMap<object, Map<unknown, TransformResult>>();

/** These have no argument, because a transform may return the same object for the requests of many users. */
const transformsByResult = new WeakMap<object, readonly Transform[]>();

/** An item is known by its value, so that it is still known after the list has been sorted. */
const slotOf = ({ holder, key, value }: Place): unknown => (Array.isArray(holder) ? value : key);

export function recordResult(
  place: Place,
  transforms: readonly Transform[],
  argument?: TransformResult['argument'],
): void {
  const { holder, value } = place;
  const results = resultsByHolder.get(holder) ?? new Map<unknown, TransformResult>();
  resultsByHolder.set(holder, results.set(slotOf(place), { value, transforms, argument }));
  if (isObject(value)) transformsByResult.set(value, transforms);
}

export function recordedResultAt(place: Place): TransformResult | undefined {
  const { holder, value } = place;
  const result = resultsByHolder.get(holder)?.get(slotOf(place));
  // A field that has been assigned since holds no result.
  if (result !== undefined && result.value === value) return result;

  const transforms = isObject(value) ? transformsByResult.get(value) : undefined;
  return transforms && { value, transforms };
}

/**
 * Records the transformed parts of a schema's output. `source` is what the schema has parsed, if that is
 * known. Only the returned place shows that a primitive output is a result.
 */
export function markAsTransformed(schema: Schema | undefined, output: unknown, source?: unknown): Place {
  const root = rootPlaceOf(output);
  for (const { place, transforms, outer } of transformPlacesOf(schema, root)) {
    // The holders within another transform's result may be shared by many requests too.
    const isKnown = source !== undefined && outer === undefined;
    const argument = isKnown ? { value: valueAt(source, place) } : undefined;
    const isUnchanged = !isObject(place.value) && argument?.value === place.value;
    if (!isUnchanged) recordResult(place, transforms, argument);
  }
  return root;
}

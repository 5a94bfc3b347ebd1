/** Keeps a schema's output from passing through a transform again when it is given to another schema. */
import { validateJson } from './dates.ts';
import { firstDifferingField } from './difference.ts';
import { isObject, toJson } from './json.ts';
import { encodeOutput } from './output.ts';
import { type Place, pathOf, rootPlaceOf, valueAt, withValuesAt } from './places.ts';
import { toJsonQuickly } from './plain-json.ts';
import { fieldProblemAt, type Schema, type ValidationResult } from './schema.ts';
import { copyOfPlainData } from './snapshot.ts';
import { type TransformPlace, transformPlacesOf } from './transform-places.ts';
import { recordedResultAt, type TransformResult } from './transform-results.ts';
import { includesTransform, type Transform } from './transforms.ts';

/**
 * A place that a schema transforms, with its transforms divided by whether the value has been through them.
 */
export interface PassedPlace extends TransformPlace {
  readonly repeated: readonly Transform[];
  readonly fresh: readonly Transform[];
  readonly argument: TransformResult['argument'];
}

export function passedPlacesOf(schema: Schema | undefined, root: Place): PassedPlace[] {
  return transformPlacesOf(schema, root).map(({ place, transforms, outer }) => {
    const result = recordedResultAt(place);
    const repeated = transforms.filter((each) => includesTransform(result?.transforms ?? [], each));
    const fresh = transforms.filter((each) => !repeated.includes(each));
    return { place, transforms, outer, repeated, fresh, argument: result?.argument };
  });
}

const isRepeated = ({ repeated }: PassedPlace): boolean => repeated.length > 0;

/** Whether `preparePassedInput` has anything to do. Its callers avoid the `await` otherwise. */
export const hasRepeatedTransforms = (schema: Schema | undefined, given: unknown): boolean =>
  passedPlacesOf(schema, rootPlaceOf(given)).some(isRepeated);

/**
 * Prepares a value for a receiver that parses it, as that of an event, a job or a call does. Where parsing
 * would change a transform's result, the transform's argument takes its place. If that is unknown, or would
 * yield another result, the value is refused.
 */
export async function preparePassedInput(
  schema: Schema | undefined,
  passed: unknown,
  root = rootPlaceOf(passed),
): Promise<ValidationResult<unknown>> {
  const results = passedPlacesOf(schema, root).filter(isRepeated);
  if (schema === undefined || results.length === 0) return { value: passed };

  const { input, changed } = await repetitionOf(results, schema, copyOfPlainData(passed));
  return changed[0] === undefined ? { value: input } : refusalOf(changed[0]);
}

/**
 * Like `encodeOutput`, for a value that may be, or may contain, another schema's output. A field that has
 * been through all its transforms is checked and stays as it is. One that is transformed further is refused.
 */
export async function encodePassedOutput(
  schema: Schema | undefined,
  passed: unknown,
  root = rootPlaceOf(passed),
): Promise<ValidationResult<unknown>> {
  const places = passedPlacesOf(schema, root);
  const results = places.filter(isRepeated);
  if (schema === undefined || results.length === 0) return encodeOutput(schema, passed);

  const { input, changed } = await repetitionOf(results, schema, copyOfPlainData(passed));
  if (changed.length === 0) return encodeOutput(schema, input);

  const original = toJsonQuickly(input).json;
  const encoded = await encodeOutput(schema, input);
  if (encoded.problems !== undefined) return encoded;

  const isTransformedFurther = overlapWith(places.filter(({ fresh }) => fresh.length > 0));
  // Keeping an object must not bring back a field that the schema removes.
  const losesFields = (place: Place): boolean =>
    hasFieldsBeyond(valueAt(original, place), valueAt(encoded.value, place));
  const refused = changed.find(({ place }) => isTransformedFurther(place) || losesFields(place));
  if (refused !== undefined) return refusalOf(refused);

  const kept = changed.map(({ place }) => ({ path: pathOf(place), value: valueAt(original, place) }));
  return { value: withValuesAt(encoded.value, kept) };
}

/**
 * Finds the results that parsing `given` would change again. There are none if their arguments yield them,
 * and `input` then has the arguments in their place.
 */
async function repetitionOf(
  results: readonly PassedPlace[],
  schema: Schema,
  given: unknown,
): Promise<{ readonly input: unknown; readonly changed: readonly PassedPlace[] }> {
  const parse = async (candidate: unknown): Promise<{ readonly value: unknown } | undefined> => {
    // A transform may throw on its own result, or modify it.
    const parsed = await validateJson(schema, copyOfPlainData(candidate)).catch(() => undefined);
    return parsed?.problems === undefined ? parsed : undefined;
  };
  const yieldsResults = (parsed: { readonly value: unknown } | undefined): boolean =>
    parsed !== undefined &&
    results.every(
      ({ place }) => !firstDifferingField(valueAt(given, place), valueAt(parsed.value, place), false),
    );

  const parsed = await parse(given);
  if (yieldsResults(parsed)) return { input: given, changed: [] };

  const known = results.flatMap(({ place, argument }) =>
    argument ? { path: pathOf(place), ...argument } : [],
  );
  const restored = withValuesAt(given, known);
  if (known.length > 0 && yieldsResults(await parse(restored))) return { input: restored, changed: [] };

  const changed: PassedPlace[] = [];
  for (const result of results) {
    const value = valueAt(given, result.place);
    if (parsed !== undefined && isSameJson(value, valueAt(parsed.value, result.place))) continue;

    // The difference may have another cause, such as a field that the schema removes.
    const isChanged = (await changesValue(result.repeated, value)) ?? parsed !== undefined;
    if (isChanged) changed.push(result);
  }
  return { input: given, changed };
}

/** Values are compared as JSON, because a stored or received result has lost its class. */
const isSameJson = (a: unknown, b: unknown): boolean =>
  firstDifferingField(toJson(a, true).json, toJson(b, true).json, false) === undefined;

/** Returns undefined if a transform cannot take the value as it is, as when its schema coerces it first. */
export async function changesValue(
  transforms: readonly Transform[],
  value: unknown,
): Promise<boolean | undefined> {
  try {
    for (const { run } of transforms) {
      if (!isSameJson(await run?.(copyOfPlainData(value)), value)) return true;
    }
    return false;
  } catch {
    return undefined;
  }
}

/** Returns a test of whether a place is one of these, lies within one, or contains one. */
function overlapWith(others: readonly TransformPlace[]): (place: Place) => boolean {
  const outwardFrom = (place: Place | undefined): Place[] =>
    place ? [place, ...outwardFrom(place.parent)] : [];
  const own = new Set(others.map(({ place }) => place));
  const containing = new Set([...own].flatMap(outwardFrom));
  return (place) => containing.has(place) || outwardFrom(place).some((each) => own.has(each));
}

function hasFieldsBeyond(json: unknown, other: unknown): boolean {
  if (!isObject(json)) return false;
  if (!isObject(other)) return true;
  return Object.keys(json).some(
    (key) => !Object.hasOwn(other, key) || hasFieldsBeyond(json[key], other[key]),
  );
}

const repeatedMessage =
  "would pass through the same transform twice: leave it out of the receiver's schema";

const refusalOf = ({ place }: PassedPlace): ValidationResult<never> => ({
  problems: [fieldProblemAt(pathOf(place), repeatedMessage)],
});

/** Keeps a schema's output from passing through a transform again when it is given to another schema. */
import { validateJson } from './dates.ts';
import { firstDifferingField } from './difference.ts';
import { isObject, toJson } from './json.ts';
import { encodeOutput } from './output.ts';
import { type Place, pathOf, rootPlaceOf, valueAt, withValuesAt } from './places.ts';
import { toJsonQuickly } from './plain-json.ts';
import { fieldProblemAt, type Schema, type ValidationResult } from './schema.ts';
import { type TransformPlace, transformPlacesOf } from './transform-places.ts';
import { recordedResultAt, type TransformResult } from './transform-results.ts';
import { isSameTransform, type Transform } from './transforms.ts';

/** A place that a schema transforms, with its transforms divided by whether the value has been through them. */
export interface PassedPlace extends TransformPlace {
  readonly repeated: readonly Transform[];
  readonly fresh: readonly Transform[];
  readonly argument: TransformResult['argument'];
}

export function passedPlacesOf(schema: Schema | undefined, root: Place): PassedPlace[] {
  return transformPlacesOf(schema, root).map(({ place, transforms, outer }) => {
    const result = recordedResultAt(place);
    const isRepeated = (own: Transform): boolean =>
      result?.transforms.some((each) => isSameTransform(each, own)) ?? false;

    const repeated = transforms.filter(isRepeated);
    const fresh = transforms.filter((each) => !repeated.includes(each));
    return { place, transforms, outer, repeated, fresh, argument: result?.argument };
  });
}

const isRepeated = ({ repeated }: PassedPlace): boolean => repeated.length > 0;

/**
 * Prepares a value for a receiver that parses it, as that of an event, a job or a call does. Where parsing
 * would change a transform's result, the transform's argument takes its place. If that is unknown, or would
 * yield another result, the value is refused.
 */
export async function preparePassedInput(
  schema: Schema | undefined,
  given: unknown,
  root = rootPlaceOf(given),
): Promise<ValidationResult<unknown>> {
  const results = passedPlacesOf(schema, root).filter(isRepeated);
  const input = await inputThatYields(results, schema, given);
  if (input !== undefined) return input;

  const [changed] = await changedByRepetition(results);
  return changed === undefined ? { value: given } : refusalOf(changed);
}

/**
 * Like `encodeOutput`, for a value that may be, or may contain, another schema's output. A field that has
 * been through all its transforms is checked and stays as it is. One that is transformed further is refused.
 */
export async function encodePassedOutput(
  schema: Schema | undefined,
  given: unknown,
  root = rootPlaceOf(given),
): Promise<ValidationResult<unknown>> {
  const places = passedPlacesOf(schema, root);
  const results = places.filter(isRepeated);
  if (results.length === 0) return encodeOutput(schema, given);

  const input = await inputThatYields(results, schema, given);
  if (input !== undefined) return encodeOutput(schema, input.value);

  const changed = await changedByRepetition(results);
  const original = toJsonQuickly(given).json;
  const encoded = await encodeOutput(schema, given);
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

/** Returns `given`, or a copy with the transforms' arguments, if parsing it yields the results. */
async function inputThatYields(
  results: readonly PassedPlace[],
  schema: Schema | undefined,
  given: unknown,
): Promise<{ readonly value: unknown } | undefined> {
  if (schema === undefined || results.length === 0) return { value: given };

  const yieldsResults = async (candidate: unknown): Promise<boolean> => {
    // A transform may throw on its own result.
    const parsed = await validateJson(schema, candidate).catch(() => undefined);
    if (parsed === undefined || parsed.problems !== undefined) return false;
    return results.every(
      ({ place }) => !firstDifferingField(place.value, valueAt(parsed.value, place), false),
    );
  };
  if (await yieldsResults(given)) return { value: given };

  const known = results.flatMap(({ place, argument }) =>
    argument ? { path: pathOf(place), ...argument } : [],
  );
  const restored = withValuesAt(given, known);
  return known.length > 0 && (await yieldsResults(restored)) ? { value: restored } : undefined;
}

async function changedByRepetition(results: readonly PassedPlace[]): Promise<PassedPlace[]> {
  const changed: PassedPlace[] = [];
  for (const result of results) {
    if (await changesValue(result.repeated, result.place.value)) changed.push(result);
  }
  return changed;
}

/** Values are compared as JSON, because a stored or received result has lost its class. */
export async function changesValue(transforms: readonly Transform[], value: unknown): Promise<boolean> {
  const before = toJson(value, true).json;
  for (const { run } of transforms) {
    try {
      if (firstDifferingField(toJson(await run?.(value), true).json, before, false)) return true;
    } catch {
      // A transform that cannot take its own result is left for validation to report.
    }
  }
  return false;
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

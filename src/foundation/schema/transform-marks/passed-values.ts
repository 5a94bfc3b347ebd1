/** Keeps a schema's output from passing through a transform again when it is given to another schema. */
import { validateJson } from '../dates.ts';
import { firstDifferingField } from '../difference.ts';
import { isObject, toJson } from '../json.ts';
import { encodeOutput } from '../output.ts';
import { toJsonQuickly } from '../plain-json.ts';
import { fieldProblemAt, type Schema, type ValidationResult } from '../schema.ts';
import { includesTransform, type Transform } from '../transforms.ts';
import { type Place, pathOf, rootPlaceOf, valueAt, withValuesAt } from './places.ts';
import { copyOfPlainData } from './snapshot.ts';
import { type TransformPlace, transformPlacesOf } from './transform-places.ts';
import { type RecordedParse, recordedResultAt, type TransformResult } from './transform-results.ts';

/**
 * A place that a schema transforms, with its transforms divided by whether the value has been through them.
 */
export interface PassedPlace extends TransformPlace {
  readonly repeated: readonly Transform[];
  readonly fresh: readonly Transform[];
  readonly argument: TransformResult['argument'];
  readonly origin: TransformResult['origin'];
}

export function passedPlacesOf(schema: Schema | undefined, root: Place): PassedPlace[] {
  return transformPlacesOf(schema, root).map((found) => {
    const { place, transforms } = found;
    const result = recordedResultAt(place);
    const repeated = transforms.filter((each) => includesTransform(result?.transforms ?? [], each));
    const fresh = transforms.filter((each) => !repeated.includes(each));
    return { ...found, repeated, fresh, argument: result?.argument, origin: result?.origin };
  });
}

const isRepeated = ({ repeated }: PassedPlace): boolean => repeated.length > 0;

/** Whether a value needs to be checked for the schema. Callers avoid the `await` otherwise. */
export const hasRepeatedTransforms = (schema: Schema | undefined, given: unknown): boolean =>
  passedPlacesOf(schema, rootPlaceOf(given)).some(isRepeated);

/**
 * Checks the input of a call, and returns a copy to send. It is refused if parsing would change a transform's
 * result. The result of a transform that yields another one each time, such as a request id, is sent.
 */
export async function checkPassedInput(
  schema: Schema | undefined,
  passed: unknown,
  root = rootPlaceOf(passed),
): Promise<ValidationResult<unknown>> {
  const results = passedPlacesOf(schema, root).filter(isRepeated);
  if (schema === undefined || results.length === 0) return { value: passed };

  const { given, parsed } = await parseAsSent(schema, copyOfPlainData(passed), results);
  const changed = await changedResultsOf(results, given, parsed);
  if (changed.length === 0) return { value: given };

  const [refused] = await reproducibleResultsOf(changed, schema, given);
  return refused === undefined ? { value: given } : refusalOf(refused);
}

/** Leaves out the results of transforms that yield different values for one argument. */
export async function reproducibleResultsOf(
  results: readonly PassedPlace[],
  schema: Schema,
  given: unknown,
): Promise<PassedPlace[]> {
  const first = await parseCopy(schema, given);
  const second = await parseCopy(schema, given);

  // Two parses in a row may read the same time from a clock, so the original parses are repeated too.
  const repeated = new Map<RecordedParse, Parsed>();
  for (const parse of new Set(results.flatMap(({ origin }) => origin?.parse ?? []))) {
    repeated.set(parse, await parseCopy(parse.schema, parse.source));
  }

  return results.filter(({ place, origin }) => {
    const again = origin && repeated.get(origin.parse);
    if (origin && again) return isSameJson(valueAt(again.value, origin.place), valueAt(given, place));
    return isSameJson(valueAt(first?.value, place), valueAt(second?.value, place));
  });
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
  const parsed = await parseCopy(schema, given);
  if (yieldsResults(results, given, parsed)) return { input: given, changed: [] };

  const known = results.flatMap(({ place, argument }) =>
    argument ? { path: pathOf(place), ...argument } : [],
  );
  const restored = withValuesAt(given, known);
  if (known.length > 0 && yieldsResults(results, given, await parseCopy(schema, restored))) {
    return { input: restored, changed: [] };
  }
  return { input: given, changed: await changedResultsOf(results, given, parsed) };
}

/** Undefined if the schema has rejected the value. */
type Parsed = { readonly value: unknown } | undefined;

/** A transform may throw on its own result, or modify it. */
export async function parseCopy(schema: Schema, value: unknown): Promise<Parsed> {
  const parsed = await validateJson(schema, copyOfPlainData(value)).catch(() => undefined);
  return parsed?.problems === undefined ? parsed : undefined;
}

/** A transform that turns a text into a Date accepts its result only in the form in which that is sent. */
export async function parseAsSent(
  schema: Schema,
  given: unknown,
  places: readonly PassedPlace[],
): Promise<{ readonly given: unknown; readonly parsed: Parsed }> {
  const parsed = await parseCopy(schema, given);
  if (parsed !== undefined) return { given, parsed };

  const asJson = places.map(({ place }) => ({ path: pathOf(place), value: toJson(place.value).json }));
  const sent = withValuesAt(given, asJson);
  return { given: sent, parsed: await parseCopy(schema, sent) };
}

const yieldsResults = (results: readonly PassedPlace[], given: unknown, parsed: Parsed): boolean =>
  parsed !== undefined &&
  results.every(
    ({ place }) => !firstDifferingField(valueAt(given, place), valueAt(parsed.value, place), false),
  );

export async function changedResultsOf(
  results: readonly PassedPlace[],
  given: unknown,
  parsed: Parsed,
): Promise<PassedPlace[]> {
  const changed: PassedPlace[] = [];
  for (const result of results) {
    const value = valueAt(given, result.place);
    if (parsed !== undefined && isSameJson(value, valueAt(parsed.value, result.place))) continue;

    // The difference may have another cause, such as a field that the schema removes.
    const isChanged = (await changesValue(result.repeated, value)) ?? parsed !== undefined;
    if (isChanged) changed.push(result);
  }
  return changed;
}

/** Values are compared as JSON, because a stored or received result has lost its class. */
export const isSameJson = (a: unknown, b: unknown): boolean =>
  (a === b && !isObject(a)) ||
  firstDifferingField(toJson(a, true).json, toJson(b, true).json, false) === undefined;

/** Returns undefined if a transform cannot take the value as it is, as when its schema coerces it first. */
async function changesValue(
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

export const refusalOf = ({ place }: PassedPlace): ValidationResult<never> => ({
  problems: [fieldProblemAt(pathOf(place), repeatedMessage)],
});

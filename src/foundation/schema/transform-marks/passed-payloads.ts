/** Keeps the payload of an event or a job from passing through a transform twice. */
import { toJson } from '../json.ts';
import { fieldProblemAt, type Schema, type ValidationResult } from '../schema.ts';
import { includesTransform, type Transform, transformsOf } from '../transforms.ts';
import {
  changedResultsOf,
  isSameJson,
  type PassedPlace,
  parseCopy,
  passedPlacesOf,
} from './passed-values.ts';
import { pathOf, rootPlaceOf, valueAt, withValuesAt } from './places.ts';
import { copyOfPlainData } from './snapshot.ts';
import { yieldsItself } from './transform-places.ts';

/**
 * Finds the parts of a payload that may have been through their transforms. A copy of an input has no record
 * of that, so every transform of the service's `inputs` counts.
 */
export function suspectPlacesOf(schema: Schema, given: unknown, inputs: readonly Schema[]): PassedPlace[] {
  const isOfInput = (transform: Transform): boolean =>
    inputs.some((input) => includesTransform(transformsOf(input), transform));

  return passedPlacesOf(schema, rootPlaceOf(given))
    .map((place) => ({ ...place, repeated: [...place.repeated, ...place.fresh.filter(isOfInput)] }))
    .filter(({ repeated }) => repeated.length > 0);
}

/** Returns a copy of the payload to store. It is refused if parsing would change one of `suspects`. */
export async function checkPassedPayload(
  schema: Schema,
  passed: unknown,
  suspects: readonly PassedPlace[],
): Promise<ValidationResult<unknown>> {
  let given = copyOfPlainData(passed);
  let parsed = await parseCopy(schema, given);

  // A transform that turns a text into a Date accepts its result only as that is stored.
  if (parsed === undefined) {
    const stored = suspects.map(({ place }) => ({ path: pathOf(place), value: toJson(place.value).json }));
    given = withValuesAt(given, stored);
    parsed = await parseCopy(schema, given);
  }

  // If a field's checks reject its transformed value, a `catch` or another branch of a union drops it.
  const isDropped = ({ place, schemas, hasAlternative }: PassedPlace): boolean =>
    hasAlternative &&
    parsed !== undefined &&
    !isSameJson(valueAt(given, place), valueAt(parsed.value, place)) &&
    !schemas.some((each) => yieldsItself(each, copyOfPlainData(valueAt(given, place))));

  const [refused = suspects.find(isDropped)] = await changedResultsOf(suspects, given, parsed);
  if (refused === undefined) return { value: given };
  return { problems: [fieldProblemAt(pathOf(refused.place), repeatedMessage)] };
}

const repeatedMessage =
  'could pass through the same transform twice: define the event or the job under a new name, ' +
  'with a schema without the transform';

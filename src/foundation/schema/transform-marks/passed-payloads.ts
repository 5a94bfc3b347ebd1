/** Keeps the payload of an event or a job from passing through a transform twice. */
import { fieldProblemAt, type Schema, type ValidationResult } from '../schema.ts';
import { includesTransform, type Transform, transformsOf } from '../transforms.ts';
import { isConvertedOnce } from './conversions.ts';
import {
  changedResultsOf,
  isSameJson,
  type PassedPlace,
  parseAsSent,
  passedPlacesOf,
} from './passed-values.ts';
import { pathOf, rootPlaceOf, valueAt } from './places.ts';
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
  const { given, parsed } = await parseAsSent(schema, copyOfPlainData(passed), suspects);

  // If a field's checks reject its transformed value, a `catch` or another branch of a union drops it.
  const isDropped = ({ place, schemas, hasAlternative }: PassedPlace): boolean =>
    hasAlternative &&
    parsed !== undefined &&
    !isSameJson(valueAt(given, place), valueAt(parsed.value, place)) &&
    !schemas.some((each) => yieldsItself(each, copyOfPlainData(valueAt(given, place))));

  const changed = await changedResultsOf(suspects, given, parsed);
  for (const suspect of new Set([...changed, ...suspects.filter(isDropped)])) {
    if (await isConvertedOnce(suspect)) continue;
    return { problems: [fieldProblemAt(pathOf(suspect.place), repeatedMessage)] };
  }
  return { value: given };
}

const repeatedMessage =
  'could pass through the same transform twice: define the event or the job under a new name, ' +
  'with a schema without the transform';

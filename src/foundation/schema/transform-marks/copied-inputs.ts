/** Keeps a copy of a handler's input from passing through its transform again, in a saga or a call. */
import { isObject } from '../json.ts';
import type { FieldProblem, Schema } from '../schema.ts';
import { includesTransform, transformsOf } from '../transforms.ts';
import { isConvertedOnce, isNormalizedText } from './conversions.ts';
import {
  changedResultsOf,
  isSameJson,
  type PassedPlace,
  parseAsSent,
  passedPlacesOf,
  refusalOf,
  reproducibleResultsOf,
} from './passed-values.ts';
import { rootPlaceOf, valueAt } from './places.ts';
import { copyOfPlainData } from './snapshot.ts';
import { recordedResultAt } from './transform-results.ts';

/** The parsed input of the operation that is being handled. */
export interface HandlerInput {
  readonly schema: Schema;
  readonly value: unknown;
}

/**
 * Refuses an unrecognized value that a transform of the handler's own input would change. Returns undefined
 * at once if no part of the value has such a transform. `passed` is read before the first `await`.
 */
export function checkCopiedInput(
  schema: Schema | undefined,
  passed: unknown,
  input: HandlerInput | undefined,
): Promise<readonly FieldProblem[] | undefined> | undefined {
  if (schema === undefined || input === undefined) return undefined;

  const ofInput = transformsOf(input.schema);
  const suspects = passedPlacesOf(schema, rootPlaceOf(passed))
    .filter(({ place }) => recordedResultAt(place) === undefined)
    .map((each) => ({ ...each, repeated: each.fresh.filter((own) => includesTransform(ofInput, own)) }))
    .filter(({ repeated }) => repeated.length > 0);
  return suspects.length > 0 ? problemsOf(schema, copyOfPlainData(passed), suspects, input) : undefined;
}

async function problemsOf(
  schema: Schema,
  copy: unknown,
  suspects: readonly PassedPlace[],
  input: HandlerInput,
): Promise<readonly FieldProblem[] | undefined> {
  const { given, parsed } = await parseAsSent(schema, copy, suspects);
  // The receiver rejects such a value, with the better message.
  if (parsed === undefined) return undefined;

  const changed = (await changedResultsOf(suspects, given, parsed)).filter(
    ({ place }) => !keepsEveryField(valueAt(given, place), valueAt(parsed.value, place)),
  );
  if (changed.length === 0) return undefined;

  for (const suspect of await reproducibleResultsOf(changed, schema, given)) {
    const isHarmless =
      (await isConvertedOnce(suspect)) ||
      (await isNormalizedText(suspect)) ||
      (await differsEachTime(suspect, input));
    if (!isHarmless) return refusalOf(suspect).problems;
  }
  return undefined;
}

/** A transform that only adds fields changes nothing that it was given. */
function keepsEveryField(given: unknown, parsed: unknown): boolean {
  if (!isObject(given) || !isObject(parsed) || Array.isArray(given) || 'toJSON' in given) return false;
  return Object.keys(given).every((key) => isSameJson(given[key], parsed[key]));
}

/** Two parses in a row may read the same time from a clock, so the request's own parse is repeated too. */
async function differsEachTime(
  { repeated }: PassedPlace,
  { schema, value }: HandlerInput,
): Promise<boolean> {
  const results = passedPlacesOf(schema, rootPlaceOf(value)).filter(
    (result) => result.origin && repeated.some((each) => includesTransform(result.repeated, each)),
  );
  return results.length > 0 && (await reproducibleResultsOf(results, schema, value)).length === 0;
}

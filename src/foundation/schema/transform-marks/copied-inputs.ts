/** Keeps a copy of an input from passing through its transform again, in a call, a saga or an output. */
import { isObject } from '../json.ts';
import type { FieldProblem, Schema } from '../schema.ts';
import { includesTransform, type Transform, transformsOf } from '../transforms.ts';
import { isConvertedOnce, isNormalized } from './conversions.ts';
import {
  changedResultsOf,
  isSameJson,
  type PassedPlace,
  parseAsSent,
  parseCopy,
  passedPlacesOf,
  refusalOf,
  reproducibleResultsOf,
} from './passed-values.ts';
import { rootPlaceOf, valueAt } from './places.ts';
import { copyOfPlainData } from './snapshot.ts';
import { recordedResultAt } from './transform-results.ts';

/** The inputs through whose transforms a value may have passed. */
export interface EarlierInputs {
  readonly schemas: readonly Schema[];
  /** The parsed input of the operation or the saga that is running. It shows what its transforms do. */
  readonly current?: { readonly schema: Schema; readonly value: unknown } | undefined;
}

/**
 * Refuses an unrecognized value that a transform of the inputs would change. Returns undefined at once if no
 * part of the value has such a transform. `passed` is read before the first `await`.
 */
export function checkCopiedInput(
  schema: Schema | undefined,
  passed: unknown,
  inputs: EarlierInputs | undefined,
  root = rootPlaceOf(passed),
): Promise<readonly FieldProblem[] | undefined> | undefined {
  if (schema === undefined || inputs === undefined) return undefined;

  const isOfInput = (transform: Transform): boolean =>
    inputs.schemas.some((input) => includesTransform(transformsOf(input), transform));
  if (!transformsOf(schema).some(isOfInput)) return undefined;

  const suspects = passedPlacesOf(schema, root)
    .filter(({ place }) => recordedResultAt(place) === undefined)
    .map((each) => ({ ...each, repeated: each.fresh.filter(isOfInput) }))
    .filter(({ repeated }) => repeated.length > 0);
  return suspects.length > 0 ? problemsOf(schema, copyOfPlainData(passed), suspects, inputs) : undefined;
}

async function problemsOf(
  schema: Schema,
  copy: unknown,
  suspects: readonly PassedPlace[],
  { current }: EarlierInputs,
): Promise<readonly FieldProblem[] | undefined> {
  const { given, parsed } = await parseAsSent(schema, copy, suspects);
  // The receiver rejects such a value, with the better message.
  if (parsed === undefined) return undefined;

  const changed = (await changedResultsOf(suspects, given, parsed)).filter(
    ({ place }) => !keepsEveryField(valueAt(given, place), valueAt(parsed.value, place)),
  );
  if (changed.length === 0) return undefined;

  const currentPlaces = passedPlacesOf(current?.schema, rootPlaceOf(current?.value));
  const evidence = new Map<unknown, TransformEvidence>();
  for (const suspect of await reproducibleResultsOf(changed, schema, given)) {
    if (await isConvertedOnce(suspect)) continue;

    const [schemaOfPlace] = suspect.schemas;
    const shown = evidence.get(schemaOfPlace) ?? (await evidenceOf(suspect, currentPlaces, current));
    evidence.set(schemaOfPlace, shown);

    const isHarmless = shown === 'differs each time' || (shown === 'none' && (await isNormalized(suspect)));
    if (!isHarmless) return refusalOf(suspect).problems;
  }
  return undefined;
}

/** A transform that only adds fields changes nothing that it was given. */
function keepsEveryField(given: unknown, parsed: unknown): boolean {
  if (!isObject(given) || !isObject(parsed) || Array.isArray(given) || 'toJSON' in given) return false;
  return Object.keys(given).every((key) => isSameJson(given[key], parsed[key]));
}

type TransformEvidence = 'differs each time' | 'changes its result' | 'none';

/**
 * Asks the current input about a suspect's transform, because the suspect alone can mislead. Two parses in a
 * row may read the same time from a clock. And a transform that multiplies up to a limit seems to round.
 */
async function evidenceOf(
  { repeated }: PassedPlace,
  currentPlaces: readonly PassedPlace[],
  current: EarlierInputs['current'],
): Promise<TransformEvidence> {
  const results = currentPlaces.filter((result) =>
    repeated.some((each) => includesTransform(result.repeated, each)),
  );
  if (current === undefined || results.length === 0) return 'none';

  const withOrigin = results.filter(({ origin }) => origin !== undefined);
  const reproducible = await reproducibleResultsOf(withOrigin, current.schema, current.value);
  if (withOrigin.length > 0 && reproducible.length === 0) return 'differs each time';

  for (const { place, schemas } of withOrigin) {
    for (const schema of schemas) {
      const again = await parseCopy(schema, place.value);
      if (again !== undefined && !isSameJson(again.value, place.value)) return 'changes its result';
    }
  }
  return 'none';
}

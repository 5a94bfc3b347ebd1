/** Judges values that may have been copied from a schema's output, which no record can show. */
import { changesValue, passedPlacesOf } from './passed-values.ts';
import { type Place, pathOf, rootPlaceOf } from './places.ts';
import type { Schema } from './schema.ts';
import { includesTransform, transformsOf } from './transforms.ts';

export type CopyVerdict =
  /** A transform that the schemas share gets no value but its recorded results. */
  | { readonly type: 'none' }
  /** It gets only values that equal its results in the source's output, and would change one of them. */
  | { readonly type: 'copied'; readonly path: readonly string[] }
  /** It gets other values, which may have been computed from its results. */
  | { readonly type: 'doubtful' };

/** `source.output` is the place that `markAsTransformed` has returned. */
export async function judgeCopiedValues(
  source: { readonly schema: Schema | undefined; readonly output: Place },
  schema: Schema | undefined,
  inputs: readonly unknown[],
): Promise<CopyVerdict> {
  const shared = transformsOf(schema).filter((each) =>
    includesTransform(transformsOf(source.schema), each),
  );
  if (shared.length === 0) return { type: 'none' };

  const produced = passedPlacesOf(source.schema, source.output);
  const given = inputs.flatMap((input) => passedPlacesOf(schema, rootPlaceOf(input)));

  let verdict: CopyVerdict = { type: 'none' };
  for (const transform of shared) {
    const results = produced.filter(({ repeated }) => includesTransform(repeated, transform));
    const values = new Set(results.map(({ place }) => place.value));
    const unrecorded = given
      .filter(({ fresh }) => includesTransform(fresh, transform))
      .map(({ place }) => place);
    if (unrecorded.length > 0) verdict = { type: 'doubtful' };
    if (!unrecorded.every(({ value }) => values.has(value))) continue;

    for (const place of unrecorded) {
      if (await changesValue([transform], place.value)) return { type: 'copied', path: pathOf(place) };
    }
  }
  return verdict;
}

/** Judges values that may have been copied from a schema's output, which no record can show. */
import { changesValue, passedPlacesOf } from './passed-values.ts';
import { type Place, pathOf } from './places.ts';
import type { Schema } from './schema.ts';
import { includesTransform, transformsOf } from './transforms.ts';

export type CopyVerdict =
  /** A transform that the schemas share gets no value but its recorded results. */
  | { readonly type: 'none' }
  /** It gets only values that equal its results in a source's output, and would change one of them. */
  | { readonly type: 'copied'; readonly path: readonly string[] }
  /** It gets other values, which may have been computed from its results. */
  | { readonly type: 'doubtful' };

export interface ValueSource {
  readonly schema: Schema | undefined;
  /** The place that `markAsTransformed` has returned. */
  readonly output: Place;
}

export async function judgeCopiedValues(
  sources: readonly ValueSource[],
  schema: Schema | undefined,
  inputs: readonly Place[],
): Promise<CopyVerdict> {
  const earlier = sources.flatMap((source) => transformsOf(source.schema));
  const shared = transformsOf(schema).filter((each) => includesTransform(earlier, each));
  if (shared.length === 0) return { type: 'none' };

  const produced = sources.flatMap((source) => passedPlacesOf(source.schema, source.output));
  const given = inputs.flatMap((input) => passedPlacesOf(schema, input));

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

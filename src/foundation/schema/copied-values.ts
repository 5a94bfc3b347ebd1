/** Judges values that may have been copied from a schema's output, which no record can show. */
import { changesValue, passedPlacesOf } from './passed-values.ts';
import { type Place, pathOf } from './places.ts';
import type { Schema } from './schema.ts';
import { hasCopiedTransform, includesTransform, transformsOf } from './transforms.ts';

export type CopyVerdict =
  /** A transform that the schemas share gets no value but its recorded results. */
  | { readonly type: 'none' }
  /** It gets only values that equal its results in the source's output, and would change one of them. */
  | { readonly type: 'copied'; readonly path: readonly string[] }
  /** It gets other values, which may come from its results, or each schema has its own copy of it. */
  | { readonly type: 'doubtful' };

export interface ValueSources {
  readonly schema: Schema | undefined;
  /** The place that `markAsTransformed` has returned for `schema`. */
  readonly output: Place;
  /** The schemas of further values. An equal value among these is too likely to be chance. */
  readonly otherSchemas: readonly (Schema | undefined)[];
}

export async function judgeCopiedValues(
  sources: ValueSources,
  schema: Schema | undefined,
  inputs: readonly Place[],
): Promise<CopyVerdict> {
  const schemas = [sources.schema, ...sources.otherSchemas];
  const hasCopy = schemas.some((each) => hasCopiedTransform(each, schema));
  let verdict: CopyVerdict = { type: hasCopy ? 'doubtful' : 'none' };

  const earlier = schemas.flatMap((each) => transformsOf(each));
  const shared = transformsOf(schema).filter((each) => includesTransform(earlier, each));
  if (shared.length === 0) return verdict;

  const produced = passedPlacesOf(sources.schema, sources.output);
  const given = inputs.flatMap((input) => passedPlacesOf(schema, input));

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

/** Parses a value of which some fields have been parsed already. */
import type { StandardSchemaV1 } from '@standard-schema/spec';
import { validateWithDates } from '../dates.ts';
import { fieldProblemsOf, issuePathOf, type Schema, type ValidationResult } from '../schema.ts';
import { pathOf, rootPlaceOf, valueAtPath } from './places.ts';
import { copyOfPlainData } from './snapshot.ts';
import { transformPlacesOf } from './transform-places.ts';

export type Paths = readonly (readonly string[])[];

const pathKeyOf = (path: readonly PropertyKey[]): string => JSON.stringify(path.map(String));

/**
 * The checks before a transform are meant for its argument, so their issues do not count for a kept field,
 * which is its result. A field that this schema does not transform is checked as usual. The kept fields
 * of the returned output are not meaningful.
 */
export async function parseAroundFields(
  schema: Schema,
  json: unknown,
  keptPaths: Paths,
): Promise<ValidationResult<unknown>> {
  const { input, result } = await validateWithDates(schema, copyOfPlainData(json));
  if (result.issues === undefined) return { value: result.value };

  // After an issue, a library skips the transforms around that field, so such a field cannot be excused.
  const keptKeys = new Set(keptPaths.map(pathKeyOf));
  const outermost = transformPlacesOf(schema, rootPlaceOf(json)).filter(({ outer }) => outer === undefined);
  const excusedKeys = new Set(
    outermost.map(({ place }) => pathKeyOf(pathOf(place))).filter((key) => keptKeys.has(key)),
  );
  const keyOf = (issue: StandardSchemaV1.Issue): string => pathKeyOf(issuePathOf(issue));

  const remaining = result.issues.filter((issue) => !excusedKeys.has(keyOf(issue)));
  if (remaining.length > 0) return { problems: fieldProblemsOf(remaining) };

  const partial = await partialResultOf(schema, input, result);
  if (
    !('value' in partial) ||
    result.issues.some((issue) => isUnparsedAround(issue, input, partial.value))
  ) {
    return { problems: fieldProblemsOf(result.issues) };
  }
  return { value: partial.value };
}

/** A library that gives up on an object returns that same object, with the fields that it would drop. */
function isUnparsedAround(issue: StandardSchemaV1.Issue, input: unknown, output: unknown): boolean {
  const path = issuePathOf(issue).map(String);
  const outerPaths = path.map((_, length) => path.slice(0, length));
  return outerPaths.some((outer) => valueAtPath(output, outer) === valueAtPath(input, outer));
}

interface ZodInternals {
  readonly _zod?: { run(payload: object, context: object): object | Promise<object> };
}

/** valibot returns what it has parsed beside the issues, and zod 4 does so internally. zod 3 does not. */
const partialResultOf = async (
  schema: Schema & ZodInternals,
  input: unknown,
  failure: object,
): Promise<object> => schema._zod?.run({ value: input, issues: [] }, { async: true }) ?? failure;

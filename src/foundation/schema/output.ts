import { restoreDates, validateJson } from './dates.ts';
import { firstDifferingField } from './difference.ts';
import { type Json, toJson } from './json.ts';
import { toJsonQuickly } from './plain-json.ts';
import { fieldProblemAt, type OutputOf, type Schema, type ValidationResult } from './schema.ts';

export type WithDates<S extends Schema> = Pick<S, '~standard'> & {
  readonly keepsDates: true;
  /** @internal */
  readonly wrapped: Schema;
  /** @internal */
  restore(json: unknown): Promise<unknown>;
};

/**
 * Makes the dates in a schema arrive as `Date` objects where they would arrive as strings. Wrap the whole
 * schema. What is sent and stored stays the same, so senders and receivers can adopt it independently.
 *
 * @example
 * const Appointment = withDates(z.object({ startsAt: z.date() }));
 */
export function withDates<S extends Schema>(schema: S): WithDates<S> {
  // `restore` is attached to the schema, so that bundlers leave it out of a browser bundle that never uses
  // `withDates`.
  const restore = (json: unknown): Promise<unknown> => restoreDates(schema, json);
  return { '~standard': schema['~standard'], keepsDates: true, wrapped: schema, restore };
}

/** The type that `decodeOutput` returns for a schema; `void` if there is no schema. */
export type DecodedOutput<S> = Json<OutputOf<S>, S extends { readonly keepsDates: true } ? Date : never>;

const keepsDates = (schema: Schema | undefined): schema is WithDates<Schema> =>
  (schema as Partial<WithDates<Schema>> | undefined)?.keepsDates === true;

/** Validates a value, if there is a schema, and returns what that yields as JSON data. */
export async function encodeOutput(
  schema: Schema | undefined,
  given: unknown,
): Promise<ValidationResult<unknown>> {
  const checked = schema === undefined ? { value: given } : await validateJson(schema, given);
  if (checked.problems !== undefined) return checked;
  const { json, problems } = toJsonQuickly(checked.value);
  if (problems.length > 0) {
    // A class instance may be sent as its fields alone, unless the schema requires the class.
    const isEntity = schema !== undefined && toJson(checked.value, true).problems.length === 0;
    if (!isEntity || (await validateJson(schema, toJson(given, true).json)).problems !== undefined)
      return { problems };
    return { value: json };
  }
  const path =
    keepsDates(schema) && firstDifferingField(checked.value, await restoreDates(schema, json), true);
  if (!path) return { value: json };
  return {
    problems: [
      fieldProblemAt(path, 'would not arrive as it was sent: declare dates, and only dates, as such'),
    ],
  };
}

/** Reads what `encodeOutput` has returned. It changes nothing unless the schema is `withDates`. */
export async function decodeOutput(schema: Schema | undefined, json: unknown): Promise<unknown> {
  return keepsDates(schema) ? schema.restore(json) : json;
}

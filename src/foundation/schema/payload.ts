/** The stored text of an event's or a job's payload. */
import { validateAndEncodeInput, validateEncodedInput } from './input.ts';
import {
  keepingFields,
  parsedFieldsOf,
  payloadMarkOf,
  preparePassedPayload,
  problemsOfDroppedFields,
  splitPayloadMark,
} from './legacy/passed-payloads.ts';
import { hasRepeatedTransforms } from './legacy/passed-values.ts';
import { markAsTransformed } from './legacy/transform-results.ts';
import type { FieldProblem, Schema, ValidationResult } from './schema.ts';

interface StorablePayload {
  /** What the handler will get. */
  readonly value: unknown;
  readonly text: string;
  /** The characters of the payload's JSON, which its size limit counts. */
  readonly jsonLength: number;
  readonly problems?: undefined;
}

export type EncodedPayload = StorablePayload | { readonly problems: readonly FieldProblem[] };

export async function encodePayload(schema: Schema, given: unknown): Promise<EncodedPayload> {
  const parsedFields = parsedFieldsOf(schema, given);
  const prepared = hasRepeatedTransforms(schema, given)
    ? await preparePassedPayload(schema, given)
    : { value: { handed: given, keptPaths: [] } };
  if (prepared.problems !== undefined) return prepared;

  const { handed, keptPaths } = prepared.value;
  const reader = keepingFields(schema, keptPaths);
  const encoded = await validateAndEncodeInput(reader, handed);
  if (encoded.problems !== undefined) return encoded;

  const problems = await problemsOfDroppedFields(reader, parsedFields, handed, encoded.value);
  if (problems.length > 0) return { problems };

  const jsonText = JSON.stringify(encoded.json);
  return { value: encoded.value, text: payloadMarkOf(keptPaths) + jsonText, jsonLength: jsonText.length };
}

export async function decodePayload(schema: Schema, text: string): Promise<ValidationResult<unknown>> {
  const { keptPaths, jsonText } = splitPayloadMark(text);
  const json: unknown = JSON.parse(jsonText);

  const decoded = await validateEncodedInput(keepingFields(schema, keptPaths), json);
  if (decoded.problems === undefined) markAsTransformed(schema, decoded.value, json, keptPaths);
  return decoded;
}

/** Returns the JSON of a stored payload, for showing it. */
export const payloadJsonTextOf = (text: string): string => splitPayloadMark(text).jsonText;

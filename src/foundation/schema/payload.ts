/** The stored text of an event's or a job's payload. */
import { validateAndEncodeInput, validateEncodedInput } from './input.ts';
import type { FieldProblem, Schema, ValidationResult } from './schema.ts';
import { keepingFields, splitPayloadMark } from './transform-marks/marked-payloads.ts';
import { checkPassedPayload, suspectPlacesOf } from './transform-marks/passed-payloads.ts';
import { markAsTransformed } from './transform-marks/transform-results.ts';

interface StorablePayload {
  /** What the handler will get. */
  readonly value: unknown;
  readonly text: string;
  readonly problems?: undefined;
}

export type EncodedPayload = StorablePayload | { readonly problems: readonly FieldProblem[] };

/** `inputs` are the schemas of the sender's own inputs, whose transforms must not change the payload. */
export async function encodePayload(
  schema: Schema,
  given: unknown,
  inputs: readonly Schema[] = [],
): Promise<EncodedPayload> {
  const suspects = suspectPlacesOf(schema, given, inputs);
  const checked =
    suspects.length > 0 ? await checkPassedPayload(schema, given, suspects) : { value: given };
  if (checked.problems !== undefined) return checked;

  const encoded = await validateAndEncodeInput(schema, checked.value);
  if (encoded.problems !== undefined) return encoded;
  return { value: encoded.value, text: JSON.stringify(encoded.json) };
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

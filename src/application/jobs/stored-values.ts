/** How a job's result is stored, and how the application gets stored payloads and results back. */
import {
  decodeOutput,
  decodePayload,
  describeFieldProblems,
  encodePassedOutput,
  markAsTransformed,
  type Schema,
  withSchemaDefaults,
} from '../../foundation/schema/index.ts';
import { describeError } from '../../foundation/std/index.ts';
import { jobApiMisuseError } from './errors.ts';
import type { JobType } from './job.ts';
import { limits } from './limits.ts';
import type { StoredJobResult } from './removal.ts';

/** PostgreSQL refuses NUL and lone surrogates in a text. */
export const storedErrorTextOf = (error: unknown): string =>
  describeError(error).replaceAll('\0', ' ').slice(0, limits.errorLengthMax).toWellFormed();

/** Returns the JSON to store. Throws if the value does not match the schema, or is too long. */
export async function encodeJobResult(schema: Schema, returned: unknown): Promise<string | null> {
  const encoded = await encodePassedOutput(schema, returned);
  if (encoded.problems !== undefined)
    throw new Error(`The result does not match its schema: ${describeFieldProblems(encoded.problems)}`);

  const text = JSON.stringify(encoded.value) ?? null;
  if (text === null || text.length <= limits.payloadLengthMax) return text;
  throw new Error(`The result has ${text.length} characters, over ${limits.payloadLengthMax}.`);
}

/** Like a saga's result, a stored one is not validated again, and gets the defaults of new fields. */
export async function addResult(found: object, type: JobType, stored: StoredJobResult): Promise<void> {
  if (stored.error !== null) {
    defineUnreadable(found, 'result', `The result of ${type.name} was not stored. ${stored.error}`);
    return;
  }

  const json = stored.result === null ? undefined : JSON.parse(stored.result);
  const result = await decodeOutput(type.result, withSchemaDefaults(type.result, json));
  markAsTransformed(type.result, result);
  Object.assign(found, { result });
}

/** A payload that no longer matches its schema must not keep the rest of a page from being read. */
export async function addPayload(found: object, type: JobType, text: string): Promise<void> {
  try {
    Object.assign(found, { payload: await decodeJobPayload(type, text) });
  } catch (error) {
    defineUnreadable(found, 'payload', describeError(error));
  }
}

export async function decodeJobPayload(type: JobType, text: string): Promise<unknown> {
  const checked = await decodePayload(type.payload, text);
  if (checked.problems === undefined) return checked.value;
  throw new Error(`The payload does not match the schema: ${describeFieldProblems(checked.problems)}`);
}

function defineUnreadable(found: object, field: string, problem: string): void {
  const get = (): never => {
    throw jobApiMisuseError(problem);
  };
  Object.defineProperty(found, field, { get, enumerable: false });
}

import { isUtf8 } from 'node:buffer';
import type { FastifyInstance } from 'fastify';
import { decompressBody } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { rawJsonPropertyText } from './member-text.ts';

type Done = (error: Error | null, body?: unknown) => void;

/** A request body of the store's routes: a JSON object and its original text. */
export interface KvsRequestBody {
  readonly fields: Readonly<Record<string, unknown>>;
  readonly text: string;
}

/**
 * Reads bodies as JSON objects, whatever their Content-Type. Keys such as `__proto__` are stored like any
 * other: nothing here is copied from one object into another.
 */
export function addKvsBodyParser(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (request, sent: Buffer, done: Done) => {
    const bytes = decompressBody(request, sent);
    const body = bytes instanceof Error ? bytes : parseKvsRequestBody(bytes);
    if (body instanceof Error) done(body);
    else done(null, body);
  });
}

/** Returns undefined for an empty body, and an `invalid_argument` error for one that is not a JSON object. */
export function parseKvsRequestBody(bytes: Buffer): KvsRequestBody | HoldfastError | undefined {
  if (bytes.length === 0) return undefined;
  const parsed = isUtf8(bytes) ? parseObject(bytes.toString('utf8').replace(/^\ufeff/, '')) : notUtf8;
  return typeof parsed === 'string' ? new HoldfastError('invalid_argument', parsed) : parsed;
}

const notUtf8 = 'The body is not JSON: it is not valid UTF-8.';

/** Returns the parsed object, or an error message. */
function parseObject(text: string): KvsRequestBody | string {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return `The body is not JSON: ${(error as Error).message.slice(0, 200)}.`;
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return 'The body must be a JSON object.';
  }
  return { fields: value as Record<string, unknown>, text };
}

/** Returns a member of the body, or undefined if the member or the body is missing. */
export function bodyFieldOf(body: KvsRequestBody | undefined, name: string): unknown {
  return body !== undefined && Object.hasOwn(body.fields, name) ? body.fields[name] : undefined;
}

/** The value to be stored, as JSON text. */
export function valueFromBody(body: KvsRequestBody | undefined): string {
  const text = body === undefined ? undefined : rawJsonPropertyText(body.text, 'value');
  if (text === undefined) {
    throw new HoldfastError('invalid_argument', 'PUT request does not specify a value');
  }
  // Copy the text. A slice would retain the whole body for as long as the value is stored.
  return Buffer.from(text).toString();
}

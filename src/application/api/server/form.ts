import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { BusboyInstance } from '@fastify/busboy';
import { must } from '../../../foundation/std/index.ts';
import type { EndpointRequest } from '../../service/index.ts';
import type { Operation } from '../contract.ts';
import { limits } from '../limits.ts';
import { bodyTooLargeError, httpError, mediaTypeEssence, withByteLimit } from './bodies.ts';
import type { FormFileSpool, SpooledFile } from './spool.ts';

type Chunks = AsyncIterable<Uint8Array>;
type Pairs = [name: string, text: string][];

/** The body of an operation with `form`. It has either `json` or `texts`. */
export interface FormBody {
  readonly json?: unknown;
  readonly texts?: EndpointRequest['query'];
  readonly files: readonly SpooledFile[];
}

/** Reads a body that is JSON, URL-encoded or multipart. The caller disposes of `spool` in any case. */
export async function readForm(
  { headers, http }: EndpointRequest,
  { form }: Operation,
  spool: FormFileSpool,
  rawBody: Buffer | undefined,
): Promise<FormBody> {
  const { body, bodyBytesMax: textBytesMax } = must(http, 'HTTP for a form');
  const type = mediaTypeEssence(headers['content-type']);

  const isMultipart = type === 'multipart/form-data';
  const formBytesMax = typeof form === 'object' ? form.bytesMax : textBytesMax;
  const bytesMax = isMultipart ? formBytesMax : Math.min(formBytesMax, textBytesMax);

  if ((headers['content-encoding'] ?? 'identity') !== 'identity') {
    throw httpError(415, 'Send the form without Content-Encoding.');
  }

  if (Number(headers['content-length']) > bytesMax) throw bodyTooLargeError(bytesMax);
  const chunks = withByteLimit(rawBody === undefined ? body : [rawBody], bytesMax, bodyTooLargeError);

  if (isMultipart) return readParts(chunks, String(headers['content-type']), spool, textBytesMax);

  const text = decode(await buffer(chunks));
  if (type === 'application/x-www-form-urlencoded') return { texts: grouped(parsePairs(text)), files: [] };
  if (text === '') return { json: undefined, files: [] };
  if (type === 'application/json') return { json: parseJson(text), files: [] };
  throw httpError(415, 'The Content-Type must be that of a form, or application/json.');
}

function decode(bytes: Buffer): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw httpError(400, 'The form is not UTF-8 text.');
  }
}

/** Parses URL-encoded text. Unlike `URLSearchParams`, it rejects text that it cannot decode. */
function parsePairs(text: string): Pairs {
  const pairs = text.split('&', limits.formPartsMax + 1);
  if (pairs.length > limits.formPartsMax) throw tooManyParts();

  try {
    return pairs
      .filter((pair) => pair !== '')
      .map((pair) => {
        const [name = '', ...rest] = pair.replaceAll('+', ' ').split('=');
        return [decodeURIComponent(name), decodeURIComponent(rest.join('='))];
      });
  } catch {
    throw httpError(400, 'The form is not percent-encoded UTF-8. Give its page <meta charset="utf-8">.');
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text, (key, value: unknown) => {
      if (key === '__proto__') throw new SyntaxError('__proto__ is not allowed');
      return value;
    });
  } catch {
    throw httpError(400, 'The body is not valid JSON.');
  }
}

function grouped(pairs: Pairs): EndpointRequest['query'] {
  const groups = [...Map.groupBy(pairs, ([name]) => name)].filter(([name]) => name !== '__proto__');
  const entries = groups.map(([name, group]) => {
    const texts = group.map(([, text]) => text);
    return [name, texts.length === 1 ? texts[0] : texts];
  });
  return Object.fromEntries(entries) as EndpointRequest['query'];
}

const tooManyParts = (): Error =>
  httpError(413, `A form may have ${limits.formPartsMax} fields and files.`);

const malformed = (cause: unknown): Error =>
  httpError(400, `The multipart form is malformed: ${(cause as Error).message}`);

async function readParts(
  chunks: Chunks,
  type: string,
  spool: FormFileSpool,
  textBytesMax: number,
): Promise<FormBody> {
  const parser = await parserFor(type, textBytesMax);
  const source = Readable.from(chunks, { objectMode: false });
  const { promise: parsed, resolve, reject } = Promise.withResolvers<void>();

  const pairs: Pairs = [];
  const parts: Readable[] = [];
  const files: Promise<SpooledFile>[] = [];
  let textBytes = 0;

  parser.on('field', (name = '', text, _isNameCut, isTextCut) => {
    textBytes += Buffer.byteLength(name + text);
    if (!isTextCut && textBytes <= textBytesMax) pairs.push([name, text]);
    else reject(httpError(413, `The fields of a form, without its files, may have ${textBytesMax} bytes.`));
  });

  parser.on('file', (field = '', part, name = '', _encoding, mediaType) => {
    part.on('error', (error) => reject(malformed(error)));
    const file = spool.add({ field, name: fileNameOf(name), type: mediaTypeEssence(mediaType) }, part);
    file.catch(reject);
    parts.push(part);
    files.push(file);
  });

  parser.on('partsLimit', () => reject(tooManyParts()));
  parser.on('error', (error) => reject(malformed(error)));
  parser.on('finish', resolve);
  source.on('error', reject).pipe(parser);

  try {
    await parsed;
    return { texts: grouped(pairs), files: await Promise.all(files) };
  } finally {
    source.unpipe(parser).destroy();
    for (const part of parts) part.destroy();
    await Promise.allSettled(files);
  }
}

/** Browsers and curl percent-encode a quotation mark in a file's name. Line breaks stay encoded. */
const fileNameOf = (sent: string): string => sent.replaceAll('%22', '"');

async function parserFor(type: string, textBytesMax: number): Promise<BusboyInstance> {
  const { Busboy } = await import('@fastify/busboy');
  try {
    return new Busboy({
      headers: { 'content-type': type },
      limits: { parts: limits.formPartsMax, fieldSize: textBytesMax },
    });
  } catch (error) {
    throw malformed(error);
  }
}

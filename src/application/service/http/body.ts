import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { parse as parseQuery } from 'node:querystring';
import { errorCodes, type FastifyInstance, type FastifyRequest } from 'fastify';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { decompressBody } from './compression.ts';

type Done = (error: Error | null, body?: unknown) => void;

/**
 * Reads every body as JSON, whatever its Content-Type says, for every method that may carry a body (GET and
 * DELETE may, HEAD and TRACE may not). A missing body is `undefined`. Keys that could cause prototype
 * pollution are refused.
 */
export function readBodiesAsJson(app: FastifyInstance): void {
  app.addHttpMethod('GET', { hasBody: true, overrideExisting: true });
  const parseSafely = app.getDefaultJsonParser('error', 'error');
  app.removeAllContentTypeParsers();
  addParser(app, '*', (request, body, done) => {
    if (body.length === 0) {
      done(null, undefined);
      return;
    }
    if (!isUtf8(body)) {
      done(new HoldfastError('invalid_argument', 'The body is not JSON: it is not valid UTF-8.'));
      return;
    }
    const text = body.toString('utf8');
    parseSafely(request, text, (error, value) => {
      if (error === null) done(null, value);
      else done(new HoldfastError('invalid_argument', whyNot(text)));
    });
  });
}

/**
 * Lets the routes of `app` receive more than JSON, chosen by Content-Type. A `form`
 * (`application/x-www-form-urlencoded`) becomes an object of strings, with an array for a repeated name.
 * `text` (`text/*`) becomes a string, decoded by its charset.
 *
 * @example
 * acceptBodies(app, 'form', 'text');
 */
export function acceptBodies(app: FastifyInstance, ...kinds: readonly ('form' | 'text')[]): void {
  if (kinds.includes('form')) {
    addParser(app, 'application/x-www-form-urlencoded', (_request, body, done) => {
      done(null, parseQuery(body.toString('utf8'), '&', '=', { maxKeys: 0 }));
    });
  }
  if (kinds.includes('text')) addParser(app, /^text\//, parseText);
}

function parseText({ headers }: FastifyRequest, body: Buffer, done: Done): void {
  const charset = /;\s*charset="?([^";\s]{1,40})/i.exec(headers['content-type'] ?? '')?.[1] ?? 'utf-8';
  let text: string;
  try {
    text = new TextDecoder(charset, { fatal: true }).decode(body);
  } catch {
    done(new HoldfastError('invalid_argument', `The body cannot be decoded as ${charset}: send UTF-8.`));
    return;
  }
  done(null, text);
}

function addParser(
  app: FastifyInstance,
  type: string | RegExp,
  parse: (request: FastifyRequest, body: Buffer, done: Done) => void,
): void {
  app.addContentTypeParser(type, (request, payload, done: Done) => {
    peekBody(payload, request.routeOptions.bodyLimit, (sent) => {
      // If a hook has replaced the request stream, it has already decompressed the body.
      const body = sent instanceof Error || payload !== request.raw ? sent : decompressBody(request, sent);
      if (body instanceof Error) done(body);
      else parse(request, body, done);
    });
  });
}

/**
 * Reads a whole body and puts it back into the request, before the stream can end. A handler that passes
 * `request.raw` to another framework, such as Express, would otherwise hand over a request without a body.
 */
function peekBody(stream: IncomingMessage, bytesMax: number, done: (body: Buffer | Error) => void): void {
  // `stream` has no headers if a hook has replaced it, to decompress it for example.
  if (Number(stream.headers?.['content-length']) > bytesMax) {
    done(new errorCodes.FST_ERR_CTP_BODY_TOO_LARGE());
    return;
  }
  const chunks: Buffer[] = [];
  let bytes = 0;
  const finish = (error?: Error & { statusCode?: number; expose?: boolean }): void => {
    stream.off('readable', onReadable).off('end', finish).off('error', finish);
    if (error !== undefined) {
      error.statusCode ??= 400;
      error.expose ??= true;
      // Discards the rest of the body, so that the sender can read the response.
      stream.on('data', () => {});
      done(error);
      return;
    }
    const body = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks, bytes);
    if (bytes > 0 && !stream.readableEnded) stream.unshift(body);
    done(body);
  };
  const onReadable = (): void => {
    for (let chunk = stream.read(); chunk !== null && bytes <= bytesMax; chunk = stream.read()) {
      chunks.push(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
      bytes += Buffer.byteLength(chunk);
    }
    if (bytes > bytesMax) finish(new errorCodes.FST_ERR_CTP_BODY_TOO_LARGE());
    else if (stream.complete) finish();
  };
  stream.on('readable', onReadable).on('end', finish).on('error', finish);
}

/** Matches the excerpt of the input that V8 includes in a JSON parse error. */
const excerpt = /, (\.\.\.)?".*is not valid JSON$/s;

/** Explains a parse failure, which the safe parser does not. Omits the excerpt, which may hold a password. */
function whyNot(text: string): string {
  try {
    JSON.parse(text.replace(/^\ufeff/, ''));
  } catch (error) {
    return `The body is not JSON: ${(error as Error).message.replace(excerpt, '')}.`;
  }
  return 'The body has a key that is not accepted: __proto__, or constructor with a prototype.';
}

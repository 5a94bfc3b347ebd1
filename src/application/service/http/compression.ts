import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import { errorCodes, type FastifyInstance, type FastifyRequest } from 'fastify';
import { HoldfastError, preferredEncoding } from '../../../foundation/std/index.ts';
import { codingsOf, contentCodings, decodeWhole } from '../../../network/calls/serving/index.ts';

/**
 * For content type parsers: undoes a request's Content-Encoding, up to the route's body limit. Returns an
 * error for 413 beyond that, for 415 with an unsupported coding, and for 400 with corrupt data.
 */
export function decompressBody(request: FastifyRequest, body: Buffer): Buffer | Error {
  const header = request.headers['content-encoding'];
  if (header === undefined || body.length === 0) return body;
  const codings = codingsOf(header);
  if (codings === undefined) {
    const text = `Content-Encoding "${header.slice(0, 80)}" is not supported: use ${contentCodings} or none.`;
    return Object.assign(new Error(text), { statusCode: 415, expose: true });
  }
  try {
    return decodeWhole(body, codings, {
      bytesMax: request.routeOptions.bodyLimit,
      tooLarge: () => new errorCodes.FST_ERR_CTP_BODY_TOO_LARGE(),
      corrupt: (coding) => new HoldfastError('invalid_argument', `The body is not valid ${coding} data.`),
    }) as Buffer;
  } catch (error) {
    return error as Error;
  }
}

/**
 * Brotli's default quality is too slow for responses: it is meant for static files that are compressed once.
 */
const fastBrotli = { params: { [zlib.constants.BROTLI_PARAM_QUALITY]: 4 } };

/** The encoders, in the order of preference that applies if the client states no preference. */
const encoders: Readonly<Record<string, (body: string | Buffer) => Promise<Buffer>>> = {
  zstd: (body) => promisify(zlib.zstdCompress)(body),
  br: (body) => promisify(zlib.brotliCompress)(body, fastBrotli),
  gzip: (body) => promisify(zlib.gzip)(body),
  deflate: (body) => promisify(zlib.deflate)(body),
};

const compressible = /^text\/|[/+](json|x-ndjson|xml|javascript)\s*(;|$)/i;
const compressedBytesMin = 1024;

/**
 * Compresses the text, JSON and XML responses of `app` from 1 KiB on, as Accept-Encoding allows. Streams are
 * left alone. Do not use it for responses that hold a secret beside text from the request (BREACH).
 *
 * @example
 * compressResponses(app);
 */
export function compressResponses(app: FastifyInstance): void {
  app.addHook('onSend', async (request, reply, payload) => {
    if (typeof payload !== 'string' && !Buffer.isBuffer(payload)) return payload;
    const header = (name: string): string => String(reply.getHeader(name) ?? '');
    const isFixed =
      reply.hasHeader('content-encoding') ||
      reply.hasHeader('content-range') ||
      header('cache-control').includes('no-transform');
    const isWorth =
      Buffer.byteLength(payload) >= compressedBytesMin && compressible.test(header('content-type'));
    if (isFixed || !isWorth) return payload;
    reply.header(
      'vary',
      reply.hasHeader('vary') ? `${header('vary')}, accept-encoding` : 'accept-encoding',
    );
    const coding = preferredEncoding(request.headers['accept-encoding'], Object.keys(encoders));
    if (coding === undefined) return payload;
    // The ETag is made weak, because a strong ETag identifies the exact bytes, which compression changes.
    if (header('etag').startsWith('"')) reply.header('etag', `W/${header('etag')}`);
    reply.header('content-encoding', coding).removeHeader('content-length');
    return encoders[coding]?.(payload);
  });
}

import { Readable } from 'node:stream';
import { HoldfastError } from '../../foundation/std/index.ts';
import { codingsOf, decompressBodyStream, responseDecompressionLimits } from './http/content-coding.ts';
import type { RawFetchResponse } from './http/fetched.ts';
import type { ResponseHeaders } from './http/response.ts';
import { limits } from './limits.ts';

/** Statuses whose response has no body: a Response refuses one (Fetch standard, null body status). */
const withoutBody = new Set([204, 205, 304]);

/** Closes the connection of a streamed response that was dropped without being read. */
const abandoned = new FinalizationRegistry<Readable>((source) => source.destroy());

/** Builds the Response that `fetch` would return for a response from `url`. */
export function toFetchResponse(
  fetched: RawFetchResponse,
  request: Request,
  url: URL,
  redirected: boolean,
  bytesMax: number = limits.answerBytesMax,
): Response {
  const { status, statusText, headers } = fetched;
  const body = bodyOf(fetched, request, bytesMax);
  // The Response constructor refuses statuses above 599, so the real one is set afterwards.
  const response = new Response(body, { status: Math.min(status, 599), headers: pairs(headers) });
  const href = url.origin + url.pathname + url.search;
  return described(response, { status, statusText, url: href, redirected, type: 'basic' });
}

/**
 * Overrides the read-only properties that only `fetch` itself can set, such as `url`, on a Response and on
 * its clones.
 */
function described(response: Response, facts: Partial<Response>): Response {
  const clone = (): Response => described(Response.prototype.clone.call(response), facts);
  for (const [name, value] of Object.entries({ ...facts, clone })) {
    Object.defineProperty(response, name, { value, configurable: true });
  }
  return response;
}

function bodyOf(
  { status, headers, body }: RawFetchResponse,
  request: Request,
  bytesMax: number,
): Uint8Array<ArrayBuffer> | ReadableStream<Uint8Array> | null {
  if (withoutBody.has(status) || request.method === 'HEAD') {
    if (body instanceof Readable) body.destroy();
    return null;
  }
  // As in fetch, a body in an unknown coding is left as it is.
  const codings = codingsOf(headers['content-encoding']) ?? [];
  if (codings.length === 0 && !(body instanceof Readable)) return body as Uint8Array<ArrayBuffer>;
  const source = body instanceof Readable ? body : Readable.from(body.length === 0 ? [] : [body]);
  const chunks = decompressBodyStream(source, codings, responseDecompressionLimits(bytesMax))[
    Symbol.asyncIterator
  ]();
  const stream = new ReadableStream({
    type: 'bytes',
    async pull(controller) {
      try {
        const { done, value } = await chunks.next();
        // The chunk is copied, because a byte stream detaches its ArrayBuffer, which other Buffers may share.
        if (done !== true) return controller.enqueue(new Uint8Array(value));
        controller.close();
        controller.byobRequest?.respond(0);
      } catch (error) {
        source.destroy();
        // Referring to `request` here also keeps it from being garbage-collected, which would disconnect its
        // signal from the caller's.
        throw request.signal.aborted ? request.signal.reason : error;
      }
    },
    cancel: () => void source.destroy(),
  });
  abandoned.register(stream, source);
  return stream;
}

function pairs(headers: ResponseHeaders): [string, string][] {
  return Object.entries(headers).flatMap(([name, value]) => {
    if (value === undefined) return [];
    const values = typeof value === 'string' ? [value] : value;
    return values.map((each): [string, string] => [name, each]);
  });
}

/** Subresource Integrity: the body must match a digest of the strongest algorithm that is listed. */
export async function checkSubresourceIntegrity(response: Response, integrity: string): Promise<void> {
  const bits = [512, 384, 256].find((each) => integrity.includes(`sha${each}-`));
  if (bits === undefined) return;
  const digest = Buffer.from(
    await crypto.subtle.digest(`SHA-${bits}`, await response.clone().arrayBuffer()),
  );
  const listed = integrity.matchAll(new RegExp(`sha${bits}-([^\\s?]+)`, 'g'));
  if ([...listed].some(([, base64 = '']) => digest.equals(Buffer.from(base64, 'base64')))) return;
  throw new HoldfastError(
    'data_loss',
    `The response of ${response.url} does not match the request's integrity.`,
  );
}

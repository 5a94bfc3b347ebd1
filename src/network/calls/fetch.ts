import { authorityOf, checkOptions, HoldfastError } from '../../foundation/std/index.ts';
import type { FetchInit, RequestOptions, TransportCallStarter } from './caller.ts';
import { currentContext } from './context.ts';
import { checkSubresourceIntegrity, toFetchResponse } from './fetch-response.ts';
import type { RawFetchResponse } from './http/fetched.ts';
import { limits } from './limits.ts';
import { fetchOptions } from './options.ts';

/** Makes one call. With `mayLast` its deadline does not apply to a streamed body. */
type Send = (
  service: string,
  options: RequestOptions,
  streaming: { readonly mayLast: boolean; readonly silenceMs: number },
) => Promise<RawFetchResponse>;

const redirectStatuses = new Set([301, 302, 303, 307, 308]);

const bodyHeaders = [
  'content-encoding',
  'content-language',
  'content-length',
  'content-location',
  'content-type',
];

/**
 * Makes a call with the interface of `fetch`. As in `fetch`, an aborted signal rejects with its reason; every
 * other failure is a HoldfastError. One deadline covers all redirects.
 */
export async function fetchFromService(
  caller: TransportCallStarter,
  input: string | URL | Request,
  init: FetchInit | undefined,
  send: Send,
): Promise<Response> {
  const request = new Request(input, init);
  let url = new URL(request.url);
  if (url.protocol !== 'http:' || url.port !== '') {
    const text = `Write the address as http://<service>/<path>, not "${request.url}".`;
    throw new HoldfastError('invalid_argument', text);
  }

  const { holdfast = {} } = init ?? {};
  checkOptions('calls.fetch', { holdfast }, { holdfast: fetchOptions }, 'internal');

  const { signal } = request;
  try {
    let { method } = request;
    let body = request.body === null ? undefined : await bodyOf(request, caller, holdfast.timeoutMs);
    const headers = headersOf(request);

    const totalMs = caller.timeoutMs(holdfast.timeoutMs, currentContext(), holdfast.defaultTimeoutMs);
    const deadlineMs = caller.clock.nowMs() + totalMs;
    const streaming = {
      mayLast: holdfast.mayLast === true || holdfast.timeoutMs === undefined,
      silenceMs: Math.max(totalMs, limits.callTimeoutMs),
    };

    for (let redirects = 0; ; redirects++) {
      const timeoutMs = Math.max(1, deadlineMs - caller.clock.nowMs());
      const options = {
        ...holdfast,
        method,
        path: url.pathname + url.search,
        headers,
        body,
        signal,
        timeoutMs,
      };
      const fetched = await send(url.hostname, options, streaming);
      const isRedirect = redirectStatuses.has(fetched.status) && request.redirect !== 'manual';
      const next = isRedirect ? redirectTarget(fetched, url) : undefined;
      if (next === undefined && !(isRedirect && request.redirect === 'error')) {
        const response = toFetchResponse(fetched, request, url, redirects > 0, holdfast.responseBytesMax);
        if (request.integrity !== '') await checkSubresourceIntegrity(response, request.integrity);
        return response;
      }
      if ('destroy' in fetched.body) fetched.body.destroy();
      if (next === undefined || request.redirect === 'error') throw badRedirect(url, 'redirect is "error"');
      if (redirects === limits.redirectsMax) throw badRedirect(url, `the limit is ${redirects} redirects`);
      if (becomesGet(fetched.status, method)) {
        method = 'GET';
        body = undefined;
        for (const name of bodyHeaders) delete headers[name];
      }
      url = next;
    }
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  }
}

/** Returns the request headers, plus the defaults of Node's fetch that a server may depend on. */
function headersOf({ headers }: Request): Record<string, string> {
  // A range of a compressed body cannot be decompressed.
  const encodings = headers.has('range') ? 'identity' : 'gzip, deflate';
  return {
    accept: '*/*',
    'accept-encoding': encodings,
    'user-agent': 'node',
    ...Object.fromEntries(headers),
  };
}

/**
 * Returns the redirect's target, or undefined if it points outside the service, because a call goes only to
 * the service that it names.
 */
function redirectTarget({ headers, instance }: RawFetchResponse, from: URL): URL | undefined {
  if (typeof headers.location !== 'string') return undefined;
  // Location is decoded again as UTF-8, which servers write, because header values are read as Latin-1.
  const to = URL.parse(Buffer.from(headers.location, 'latin1').toString(), from.href);
  // The instance's own origin also counts as the service, because a service that builds redirect URLs from
  // its Host header uses that origin.
  const isOwn =
    to?.origin === from.origin ||
    to?.origin === URL.parse(`${instance.isHttps ? 'https' : 'http'}://${authorityOf(instance)}`)?.origin;
  return to !== null && isOwn ? new URL(from.origin + to.pathname + to.search) : undefined;
}

function becomesGet(status: number, method: string): boolean {
  return status === 303 ? method !== 'GET' && method !== 'HEAD' : status <= 302 && method === 'POST';
}

function badRedirect({ origin, pathname }: URL, why: string): HoldfastError {
  const text = `${origin}${pathname} responded with a redirect, but ${why}.`;
  return new HoldfastError('failed_precondition', text, { mayHaveExecuted: true });
}

/** Buffers the request body before the call begins, so that it can be resent. The call timeout applies. */
async function bodyOf(
  request: Request,
  caller: TransportCallStarter,
  requestedMs: number | undefined,
): Promise<Uint8Array> {
  request.signal.throwIfAborted();
  // An inherited deadline that has expired is reported by the call itself.
  const timeoutMs = caller.timeoutMs(requestedMs, currentContext()) || limits.callTimeoutMs;
  const late = Promise.withResolvers<never>();
  const timer = caller.clock.setTimer(timeoutMs, () => {
    const text = `The body of the request was not there within ${Math.ceil(timeoutMs)} ms.`;
    late.reject(new HoldfastError('deadline_exceeded', text, { mayHaveExecuted: false }));
  });
  request.signal.addEventListener('abort', late.reject);
  try {
    return new Uint8Array(await Promise.race([request.arrayBuffer(), late.promise]));
  } catch (cause) {
    if (cause instanceof HoldfastError) throw cause;
    const text = 'The body of the request could not be read.';
    throw new HoldfastError('cancelled', text, { cause, mayHaveExecuted: false });
  } finally {
    timer.cancel();
  }
}

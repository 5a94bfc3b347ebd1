import { type ErrorCode, HoldfastError } from 'holdfast/std';
import { limits } from './limits.ts';

/**
 * Sends a JSON request and resolves with the last line of the response body, parsed. An error response
 * rejects with a `HoldfastError`: `invalid_argument` for status 400, and `unavailable` if a retry may help.
 */
export async function sendJsonRequest<Body = unknown>(
  base: string,
  method: string,
  path: string,
  body?: unknown,
  headers: Readonly<Record<string, string>> = {},
): Promise<Body> {
  const { status, text } = await fetchText(base + path, {
    method,
    headers: body === undefined ? headers : { 'content-type': 'application/json', ...headers },
    body: body === undefined ? null : JSON.stringify(body),
    signal: AbortSignal.timeout(limits.requestMs),
  }).catch((cause: unknown) => {
    throw new HoldfastError('unavailable', `${method} ${path} got no response`, { cause });
  });
  if (status >= 400)
    throw new HoldfastError(codeOf(status), `${method} ${path} returned status ${status} ${text}`);
  return (text === '' ? undefined : JSON.parse(text.trimEnd().split('\n').at(-1) ?? '')) as Body;
}

async function fetchText(url: string, init: RequestInit): Promise<{ status: number; text: string }> {
  const response = await fetch(url, init);
  return { status: response.status, text: await response.text() };
}

function codeOf(status: number): ErrorCode {
  if (status === 400) return 'invalid_argument';
  return [429, 502, 503, 504].includes(status) ? 'unavailable' : 'unknown';
}

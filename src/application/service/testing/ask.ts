import { type Dispatcher, request } from 'undici';
import { limits } from './limits.ts';

/** A response: its status, and its body if that is JSON. */
export interface ServiceResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
  readonly headers: Headers;
  readonly text: string;
}

/**
 * Sends a request. `body` is sent as JSON unless it is text or bytes, and unlike with `fetch` a GET may have
 * one. `dispatcher` is for servers that are not reached over the network.
 */
export async function sendTestRequest(
  method: string,
  url: string,
  body: unknown,
  given: Readonly<Record<string, string>>,
  dispatcher?: Dispatcher,
): Promise<ServiceResponse> {
  const isRaw = typeof body === 'string' || body instanceof Uint8Array || body === undefined;
  const answer = await request(url, {
    method: method as 'GET',
    headers: given,
    ...(dispatcher === undefined ? {} : { dispatcher }),
    body: isRaw ? (body ?? null) : JSON.stringify(body),
    signal: AbortSignal.timeout(limits.requestMs),
  });
  const headers = new Headers();
  for (const [name, value] of Object.entries(answer.headers)) {
    if (value !== undefined) headers.set(name, String(value));
  }
  const text = await answer.body.text();
  const isJson = headers.get('content-type')?.startsWith('application/json') === true;
  return { status: answer.statusCode, headers, text, body: isJson ? JSON.parse(text) : {} };
}

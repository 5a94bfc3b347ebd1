import { checkOptions, HoldfastError, type KnownOptions } from '../../../foundation/std/index.ts';
import { type Api, isRedirect } from '../contract.ts';
import { browserRetryLimits } from '../limits.ts';
import { type JsonSchema, jsonSchemaOf } from '../openapi/json-schema.ts';
import {
  type ApiClientRequest,
  type ApiClientResponse,
  clientMethodsOf,
  fetchCallOptions,
  fromFetchResponse,
} from './call.ts';
import type { ClientOf, FetchCallOptions } from './call-types.ts';
import type { LossyEncodingCheck } from './request.ts';

type Headers = Readonly<Record<string, string | undefined>>;

export interface FetchClientOptions {
  /** The address of the gateway, or of a service without a `prefix`. The default is the page's origin. */
  readonly baseUrl?: string | undefined;
  /** Headers for every request. A header whose value is undefined is left out. */
  readonly headers?: Headers | (() => Headers | Promise<Headers>) | undefined;
  /** `include` sends cookies to another origin. */
  readonly credentials?: 'omit' | 'same-origin' | 'include' | undefined;
  readonly fetch?: ((url: string, init: RequestInit) => Promise<Response>) | undefined;
}

export type FetchClient<A extends Api> = ClientOf<A, FetchCallOptions>;

const clientOptions: KnownOptions<FetchClientOptions> = {
  baseUrl: true,
  headers: true,
  credentials: true,
  fetch: true,
};

/** Creates a typed client that uses `fetch`. It retries a request that fails in transit, if that is safe. */
export function createFetchClient<A extends Api>(api: A, given: FetchClientOptions = {}): FetchClient<A> {
  checkOptions('createClient', given, clientOptions);
  const { baseUrl = '', headers: common, credentials = 'same-origin', fetch: request = fetch } = given;

  const send = async (
    outgoing: ApiClientRequest,
    options: FetchCallOptions = {},
  ): Promise<ApiClientResponse> => {
    const { binding, path, json, form } = outgoing;
    const { method, isRetryable, operation } = binding;
    const { signal, file, timeoutMs = operation.timeoutMs } = options;

    const headers = headersOf(outgoing, typeof common === 'function' ? await common() : common);

    const redirect = [operation.status ?? 0].flat().find(isRedirect);
    const isKeyed = operation.idempotencyKey || operation.idempotent === 'keyed';
    const isUnkeyedWrite = method !== 'GET' && !isKeyed;

    const deadline = new AbortController();
    const timer = timeoutMs && setTimeout(() => deadline.abort(), timeoutMs);
    const init: RequestInit = {
      method,
      headers,
      credentials,
      body: JSON.stringify(json) ?? form ?? file,
      redirect: redirect ? 'manual' : 'follow',
      signal: AbortSignal.any([deadline.signal, signal ?? []].flat()),
    };

    try {
      for (let attempt = 1; ; attempt += 1) {
        const isLast = !isRetryable || attempt === browserRetryLimits.attemptsMax;

        try {
          const response = await request(baseUrl.replace(/\/$/, '') + (api.prefix ?? '') + path, init);
          const { status } = response;

          // A 4xx on a retried write is inconclusive, because the first attempt may have succeeded and caused
          // it.
          const isClientError = status >= 400 && status < 500;
          const isInconclusive = attempt > 1 && isUnkeyedWrite && isClientError;
          if (isInconclusive) break;

          // Only 502 Bad Gateway is retried.
          if (isLast || status !== 502) {
            // A browser reports a redirect with status 0, so the declared status is used instead.
            return { ...fromFetchResponse(response), status: status || (redirect as number) };
          }
        } catch (cause) {
          signal?.throwIfAborted();

          const hasTimedOut = deadline.signal.aborted;
          const code = hasTimedOut ? 'deadline_exceeded' : 'unavailable';
          if (isLast || hasTimedOut)
            throw new HoldfastError(code, `${method} ${path} got no response.`, { cause });
        }

        await pause(browserRetryLimits.backoffMs * attempt);
      }
      throw new HoldfastError('unavailable', `${method} ${path} may have succeeded.`);
    } finally {
      clearTimeout(timer);
    }
  };

  return clientMethodsOf(api, { knownOptions: fetchCallOptions, send, pause, urlCheck }) as FetchClient<A>;
}

function headersOf(
  { json, headers: own }: ApiClientRequest,
  common: object | undefined,
): globalThis.Headers {
  const headers = new Headers(json === undefined ? {} : { 'content-type': 'application/json' });
  for (const [name, value] of Object.entries({ ...common, ...own })) {
    if (value !== undefined) headers.set(name, value);
  }
  return headers;
}

/** A field is safe to send as URL text if its schema names exactly one type, and the value has that type. */
const urlCheck: LossyEncodingCheck['urlCheck'] = (schema) => {
  const { properties } = jsonSchemaOf(schema, 'input') ?? {};

  const isUnambiguous = (value: unknown, { type, items }: JsonSchema = {}): boolean => {
    if (Array.isArray(value)) {
      return value.length > 0 && value.every((item) => !Array.isArray(item) && isUnambiguous(item, items));
    }

    // A URL cannot encode a lone surrogate.
    if (typeof value === 'string' && !value.isWellFormed()) return false;

    const expectedType = type === 'integer' ? 'number' : type;
    return value !== null && typeof value === expectedType;
  };

  return (fields) =>
    Object.entries(fields).every(([name, value]) => isUnambiguous(value, properties?.[name]));
};

const pause = (delayMs: number): Promise<unknown> => new Promise((resolve) => setTimeout(resolve, delayMs));

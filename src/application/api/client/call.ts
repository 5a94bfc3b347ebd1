import { decodeOutput } from '../../../foundation/schema/index.ts';
import {
  checkOptions,
  envelopeType,
  HoldfastError,
  type KnownOptions,
} from '../../../foundation/std/index.ts';
import type { Binding } from '../contract.ts';
import { ApiError, type CalledApi, errorFromResponse } from '../errors.ts';
import { toUrlParameterText } from '../url.ts';
import type { FetchCallOptions } from './call-types.ts';
import { createApiRequestEncoder, type LossyEncodingCheck } from './request.ts';
import { readOperationStream } from './stream-reader.ts';

export interface ApiClientRequest {
  readonly binding: Binding;
  /** The path with its query. */
  readonly path: string;
  readonly json?: unknown;
  readonly form?: FormData;
  readonly headers: Readonly<Record<string, string>>;
  readonly idempotencyKey: string | undefined;
}

export interface ApiClientResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, unknown>>;
  /** Set by a transport that uses `fetch`. */
  readonly fetched?: Response;
  json(): unknown;
}

export const fetchCallOptions: KnownOptions<FetchCallOptions> = {
  signal: true,
  timeoutMs: true,
  headers: true,
  idempotencyKey: true,
  after: true,
  file: true,
};

/** How requests are sent. The client of a service and the client of a browser each have their own. */
export interface ApiClientTransport<Options> extends LossyEncodingCheck {
  readonly knownOptions: KnownOptions<Options>;
  send(request: ApiClientRequest, options: Options | undefined): Promise<ApiClientResponse>;
  pause(delayMs: number): Promise<unknown>;
}

export const fromFetchResponse = (fetched: Response): ApiClientResponse => ({
  status: fetched.status,
  headers: Object.fromEntries(
    [...fetched.headers].map(([name, text]) => [
      name,
      name === 'set-cookie' ? fetched.headers.getSetCookie() : text,
    ]),
  ),
  fetched,
  json: () =>
    fetched.json().catch((cause: Error) => {
      if (cause.name === 'AbortError') throw cause;
      throw new HoldfastError('unavailable', 'The response is not complete JSON.', { cause });
    }),
});

/** Makes an idempotency key. It avoids `randomUUID`, which browsers offer only to pages served by HTTPS. */
const newKey = (): string => crypto.getRandomValues(new Uint32Array(5)).join('-').padEnd(32, '-');

const accept = `application/json, ${envelopeType}`;

/** Makes the methods of a typed client. */
export function clientMethodsOf<Options extends FetchCallOptions>(
  api: CalledApi,
  transport: ApiClientTransport<Options>,
): object {
  const methods = api.bindings.map((binding) => [binding.name, methodOf(api, binding, transport)]);
  return Object.fromEntries(methods);
}

function methodOf<Options extends FetchCallOptions>(
  api: CalledApi,
  binding: Binding,
  transport: ApiClientTransport<Options>,
): object {
  const { operation } = binding;
  const subject = `A call of ${api.name}.${binding.name}`;
  const write = createApiRequestEncoder(binding, api.bindings, transport);

  const open = async (
    input: unknown,
    options?: Options,
    after = options?.after,
  ): Promise<ApiClientResponse> => {
    checkOptions(subject, options, transport.knownOptions, 'internal');

    const hasKeyHeader = operation.idempotencyKey === 'header';
    const idempotencyKey = hasKeyHeader ? (options?.idempotencyKey ?? newKey()) : undefined;
    const headers = headersOf(options, idempotencyKey, after);

    const request = { binding, ...(await write(input)), headers, idempotencyKey };
    const received = await transport.send(request, options);

    const isSuccess = received.status < 300 || [operation.status].flat().includes(received.status);
    if (isSuccess) return received;
    throw await errorFromResponse(api, binding, await errorBodyOf(received), received);
  };

  if (operation.stream) {
    return (input: unknown, options?: Options) =>
      readOperationStream(
        api,
        binding,
        (after) => open(input, options, after),
        transport.pause,
        options?.signal,
      );
  }

  const read = async (received: ApiClientResponse): Promise<unknown> => {
    const isJson = operation.output && /^application\/json/.test(`${received.headers?.['content-type']}`);
    if (operation.download && !isJson) return received.fetched;
    if (!operation.output || received.status === 204) return undefined;

    return decodeOutput(operation.output, await received.json());
  };

  const call = (input: unknown, options?: Options): Promise<unknown> => open(input, options).then(read);

  const response = async (input: unknown, options?: Options): Promise<unknown> => {
    const received = await open(input, options);
    return { status: received.status, headers: received.headers ?? {}, value: await read(received) };
  };

  const result = async (input: unknown, options?: Options): Promise<unknown> => {
    try {
      return { ok: true, value: await call(input, options) };
    } catch (error) {
      if (error instanceof ApiError && operation.errors?.[error.reason]) return { ok: false, error };
      throw error;
    }
  };

  return Object.assign(call, { result, response });
}

async function errorBodyOf(received: ApiClientResponse): Promise<unknown> {
  try {
    return await received.json();
  } catch {
    // A proxy's error page is not JSON, so the error is made from the status alone.
    return undefined;
  }
}

function headersOf(
  options: FetchCallOptions | undefined,
  idempotencyKey: string | undefined,
  after: FetchCallOptions['after'],
): Record<string, string> {
  const headers: Record<string, string> = { accept };
  if (idempotencyKey !== undefined) headers['idempotency-key'] = idempotencyKey;
  if (after !== undefined) headers['last-event-id'] = encodeURIComponent(after);

  for (const [name, value] of Object.entries(options?.headers ?? {})) {
    if (value !== undefined)
      headers[name.toLowerCase()] = toUrlParameterText(JSON.parse(JSON.stringify(value)));
  }
  return headers;
}

import { currentClusterKey } from '../../../foundation/cluster-key/index.ts';
import {
  firstDifferingField,
  type Schema,
  toJson,
  validateJson,
} from '../../../foundation/schema/index.ts';
import { HoldfastError, type KnownOptions, keyHeader } from '../../../foundation/std/index.ts';
import type { Calls, RequestOptions, ResponsePreferences } from '../../../network/calls/index.ts';
import { type Api, needsHttpTransport } from '../contract.ts';
import type { CalledApi } from '../errors.ts';
import { limits } from '../limits.ts';
import { jsonSchemaOf } from '../openapi/json-schema.ts';
import { createUrlParameterParser } from '../url.ts';
import { operationNameHeader, type UserWithId, userHeader } from '../wire.ts';
import {
  type ApiClientRequest,
  type ApiClientResponse,
  clientMethodsOf,
  fetchCallOptions,
  fromFetchResponse,
} from './call.ts';
import type { ClientOf, FetchCallOptions } from './call-types.ts';
import type { LossyEncodingCheck } from './request.ts';
import { withTransformGuards } from './transform-guard.ts';

/** Sends one request to a service. `calls.request` is such a function. */
export type Send = (service: string, request: RequestOptions) => Promise<ApiClientResponse>;

export interface CallOptions extends ResponsePreferences, FetchCallOptions {
  /** The user on whose behalf the call is made. */
  readonly user?: (UserWithId & { readonly claims?: Readonly<Record<string, unknown>> }) | undefined;
  readonly cookies?: Readonly<Record<string, string>> | undefined;
}

export type Client<A extends Api> = ClientOf<A, CallOptions>;

export type Clients<Uses extends Readonly<Record<string, Api>>> = {
  readonly [Name in keyof Uses]: Client<Uses[Name]>;
};

const callOptions: KnownOptions<CallOptions> = {
  ...fetchCallOptions,
  user: true,
  cookies: true,
  attemptTimeoutMs: true,
  idempotent: true,
  isKeyed: 'internal',
  key: true,
  hedge: true,
  responseBytesMax: true,
};

/**
 * Creates a typed client. Internal operations, and calls on behalf of a user, need `clusterKey`. Streams and
 * files need `fetch`, a function like `calls.fetch`.
 */
export function createClient<A extends Api>(
  api: A,
  send: Send,
  clusterKey?: string,
  fetch?: Calls['fetch'],
): Client<A> {
  const transport = (request: ApiClientRequest, options: CallOptions = {}): Promise<ApiClientResponse> => {
    const { binding, path, json, idempotencyKey } = request;
    const { name, method, operation } = binding;
    const { timeoutMs = operation.timeoutMs } = options;
    const { user: caller, cookies, file, after: _after, idempotencyKey: _key, ...preferences } = options;
    const user = caller && encodeUser(api, caller);

    // Object spread is avoided here, because adding fields to a spread copy makes V8 create a hidden class
    // for each call.
    const headers: Record<string, string> = Object.assign({}, request.headers);
    if (cookies !== undefined) headers.cookie = encodeCookies(cookies);
    if (user !== undefined) headers[userHeader] = user;

    if (clusterKey !== undefined) {
      const needsKey = user !== undefined || !binding.isPublic;
      if (needsKey) headers[keyHeader] = currentClusterKey(clusterKey);

      // Only clients inside the cluster send this header. The gateway would drop it, and a browser would need
      // a preflight for it.
      if (binding.params.length > 0) headers[operationNameHeader] = `${api.name}.${name}`;
    }

    const contractTimeouts = operation.timeoutMs && {
      timeoutMs,
      attemptTimeoutMs: options.attemptTimeoutMs ?? timeoutMs,
    };

    const { idempotent } = operation;
    const isKeyedByHandler = idempotent === 'keyed';
    const declaredIdempotent = options.idempotent ?? (isKeyedByHandler || idempotent);
    const hasKey = operation.idempotencyKey !== undefined || isKeyedByHandler;
    const isKeyed = hasKey && declaredIdempotent !== false;
    const settings = {
      isKeyed,
      defaultTimeoutMs: limits.callTimeoutMs,
      ...preferences,
      idempotent: isKeyed || declaredIdempotent,
      ...contractTimeouts,
    };
    if (needsHttpTransport(operation))
      return sendWithFetch(api, fetch, { ...request, headers }, { ...settings, file });

    const needsHttp = (options.headers ?? cookies ?? options.responseBytesMax) !== undefined;
    const link = needsHttp ? undefined : { route: `${method} ${binding.path}`, user, idempotencyKey };
    return send(api.name, Object.assign(settings, { method, path, json, headers, link }));
  };

  const pause = (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs));
  const called: CalledApi = { ...api, isOwn: true };
  const methods = clientMethodsOf(called, {
    knownOptions: callOptions,
    send: transport,
    pause,
    acceptsLossy,
    urlCheck,
  });
  return withTransformGuards(api, methods) as Client<A>;
}

async function sendWithFetch(
  api: Api,
  fetch: Calls['fetch'] | undefined,
  { binding: { name, method, operation }, path, json, form, headers }: ApiClientRequest,
  { file, signal = null as never, timeoutMs, ...holdfast }: CallOptions,
): Promise<ApiClientResponse> {
  if (fetch === undefined) {
    const text = `${api.name}.${name} has a stream or a file: give createClient a fetch function.`;
    throw new HoldfastError('failed_precondition', text);
  }

  const isJson = json !== undefined;
  const mayLast = operation.stream !== undefined || operation.download !== undefined;
  const response = await fetch(`http://${api.name}${path}`, {
    method,
    headers: isJson ? { 'content-type': 'application/json', ...headers } : headers,
    body: isJson ? JSON.stringify(json) : (form ?? file ?? null),
    redirect: 'manual',
    signal,
    holdfast: { ...holdfast, timeoutMs, mayLast },
  });
  return fromFetchResponse(response);
}

/** Whether the schema reads the same value from `json` as from `input`, although JSON has lost some of it. */
async function acceptsLossy(schema: Schema, input: unknown, json: unknown): Promise<boolean> {
  const [meant, read] = await Promise.all([validateJson(schema, input), validateJson(schema, json)]);
  return !(meant.problems || read.problems || firstDifferingField(meant.value, read.value, false));
}

/**
 * Parses the URL as the service will, so that the client sends the `_json` query parameter only when the
 * service would otherwise read a different value.
 */
const urlCheck: LossyEncodingCheck['urlCheck'] = (schema, isPartial) => {
  const read = createUrlParameterParser(jsonSchemaOf(schema, 'input') ?? {}, isPartial);
  return (fields, texts) =>
    read(texts).every((each) => firstDifferingField(fields, each, false) === undefined);
};

/**
 * Encodes the user for a header. An API with its own `credentials` defines its own user type, so a field that
 * JSON cannot carry is an error there. For other APIs, such a user is reduced to `id` and `claims`.
 */
function encodeUser(api: Api, user: NonNullable<CallOptions['user']>): string {
  const { json } = toJson(user);
  const path = firstDifferingField(user, json, true);
  if (path !== undefined && api.credentials !== undefined) {
    throw new HoldfastError('internal', `${['user', ...path].join('.')} is not JSON data: convert it.`);
  }

  const sent = path === undefined ? json : { id: user.id, claims: user.claims };
  return Buffer.from(JSON.stringify(sent)).toString('base64url');
}

const encodeCookies = (cookies: Readonly<Record<string, string>>): string =>
  Object.entries(cookies)
    .map((pair) => pair.map(encodeURIComponent).join('='))
    .join('; ');

import { decodeJwt } from 'jose';
import {
  type Api,
  ApiError,
  type Binding,
  type CallOptions,
  createClient,
  type Send,
} from '../../../application/api/index.ts';
import { type JsonSchema, jsonSchemaOf } from '../../../application/api/schemas/index.ts';
import { validateJson } from '../../../foundation/schema/index.ts';
import { describeError, errorCodes, HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from '../primitives/limits.ts';
import { stringifyLeniently } from '../primitives/values.ts';
import type {
  CallDestination,
  Caller,
  CallReply,
  HttpOperationWithSchema,
  SimulatedCall,
} from '../run/call.ts';
import { formFilePlaceholderConverter } from './files.ts';
import { parseCookieHeaders } from './http.ts';

/** What a typed client's `response` method resolves to. */
export interface TypedClientResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly value: unknown;
}

type Method = ((input: unknown, options: CallOptions) => AsyncIterable<unknown>) & {
  response(input: unknown, options: CallOptions): Promise<TypedClientResponse>;
};

const keyHeader = 'idempotency-key';

/** Describes one operation of a contract. `extra` has options for each of its calls. */
export function describeContractOperation(
  api: Api,
  binding: Binding,
  extra: CallOptions = {},
): HttpOperationWithSchema {
  const { name, method, path, auth, operation } = binding;
  const { input } = operation;
  const withFiles = formFilePlaceholderConverter(operation);
  // Holdfast does not repeat these, but HTTP allows browsers and proxies to.
  const isRepeatedByClients = (method === 'PUT' || method === 'DELETE') && operation.idempotent !== false;

  return {
    name: `${api.name}.${name}`,
    service: api.name,
    method,
    path,
    auth,
    isIdempotent: binding.isRetryable || isRepeatedByClients,
    isInternal: !binding.isPublic,
    input: input && (jsonSchemaOf(input, 'input') ?? {}),
    headers: headersOf(binding),
    accepts: async (value) =>
      !input || (await validateJson(input, withFiles(value))).problems === undefined,
    async send(call, destination) {
      const options = { ...optionsOf(api, binding, call, destination), ...extra };
      const client = destination.isDirect
        ? directClient({ ...api, bindings: [binding] }, options, destination)
        : destination.run.simulated.client(api);
      const send = Reflect.get(client, name) as Method;

      const sending = operation.stream
        ? openStream(send, withFiles(call.input), options)
        : send.response(withFiles(call.input), options).then(callReplyFromTypedResponse);
      return sending.catch(callReplyFromError);
    },
  };
}

function headersOf({ operation }: Binding): JsonSchema | undefined {
  const declared = operation.headers && jsonSchemaOf(operation.headers, 'input');
  if (operation.idempotencyKey !== 'header') return declared;
  return {
    ...declared,
    type: 'object',
    properties: { ...declared?.properties, [keyHeader]: { type: 'string', format: 'uuid' } },
    required: [...(declared?.required ?? []), keyHeader],
  };
}

function optionsOf(
  api: Api,
  { auth, operation }: Binding,
  call: SimulatedCall,
  { run }: CallDestination,
): CallOptions {
  const { caller } = call;
  const { [keyHeader]: key, ...others } = call.headers ?? {};
  const isKeyed = operation.idempotencyKey === 'header';
  const headers: Record<string, string> = { ...(isKeyed ? others : call.headers), ...caller?.headers };
  const cookies: Record<string, string> = { ...caller?.cookies };

  const authenticatesItself = run.selfAuthenticating.has(api.name);
  if (authenticatesItself && caller?.token !== undefined) {
    for (const credential of [api.credentials ?? { header: 'authorization', scheme: 'Bearer' }].flat()) {
      if ('cookie' in credential) cookies[credential.cookie] ??= caller.token;
      else headers[credential.header] = `${credential.scheme ?? ''} ${caller.token}`.trim();
    }
  }

  const hasHeaders = Object.keys(headers).length > 0;
  const needsUser = auth !== 'none' && !authenticatesItself && headers.authorization === undefined;
  const user = caller?.user ?? (needsUser && caller ? gatewayUserOf(caller) : undefined);
  const type = operation.upload?.types?.[0]?.replace('*', 'png') ?? 'text/plain';
  return {
    ...(hasHeaders && { headers }),
    ...(Object.keys(cookies).length > 0 && { cookies }),
    ...(auth !== 'none' && user && { user }),
    ...(isKeyed && key !== undefined && { idempotencyKey: key }),
    ...(operation.upload && { file: new Blob(['a'], { type }) }),
  };
}

/** The user that a gateway would pass on for the caller's token. */
function gatewayUserOf({ name, token = '' }: Caller): CallOptions['user'] {
  try {
    const claims = decodeJwt(token);
    return { id: claims.sub ?? name, claims };
  } catch {
    return { id: name };
  }
}

/**
 * A client without retries, circuit breakers or any other state that would carry over from one trial (a
 * single run of the calls under test) to the next.
 */
function directClient(api: Api, options: CallOptions, { run, address }: CallDestination): object {
  // A call with a token may need the gateway, because only the gateway can turn a token into a user.
  const hasToken = Object.keys(options.headers ?? {}).some((name) => /^authorization$/i.test(name));
  const needsGateway =
    hasToken &&
    !options.user &&
    !run.selfAuthenticating.has(api.name) &&
    run.plan.routed.includes(api.name);
  const base = needsGateway ? address('gateway') + (api.prefix ?? '') : address(api.name);

  const send: Send = async (_, { method = 'GET', path, json, headers }) => {
    const type = json === undefined ? {} : { 'content-type': 'application/json' };
    const response = await fetch(base + path, {
      method,
      headers: { ...type, ...headers } as Record<string, string>,
      body: JSON.stringify(json) ?? null,
      redirect: 'manual',
    });
    const text = await response.text();
    return {
      status: response.status,
      headers: { ...Object.fromEntries(response.headers), 'set-cookie': response.headers.getSetCookie() },
      json: () => JSON.parse(text),
    };
  };
  return createClient(api, send, run.plan.clusterKey, (url, init) =>
    fetch(String(url).replace(`http://${api.name}`, base), init),
  );
}

/** Waits only briefly for the first item, because a stream of notifications may never send one. */
async function openStream(open: Method, input: unknown, options: CallOptions): Promise<CallReply> {
  const signal = AbortSignal.timeout(limits.streamWaitMs);
  try {
    for await (const _ of open(input, { ...options, signal })) break;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  return { status: 200 };
}

export function callReplyFromTypedResponse({ status, headers, value }: TypedClientResponse): CallReply {
  const cookies = parseCookieHeaders([headers['set-cookie'] ?? []].flat() as string[]);
  const hasJson = value !== undefined && !(value instanceof Response);
  return { status, cookies, body: hasJson ? JSON.parse(stringifyLeniently(value)) : undefined };
}

export function callReplyFromError(error: unknown): CallReply {
  if (!(error instanceof HoldfastError)) return { status: 0, body: describeError(error) };
  const reason = error instanceof ApiError ? error.reason : error.code;
  return { status: errorCodes[error.code].httpStatus, reason, body: error.message };
}

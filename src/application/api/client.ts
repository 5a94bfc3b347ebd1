import { type Arrived, decodeOutput, type InputOf } from '../../foundation/schema/index.ts';
import { type ErrorCode, errorCodes, HoldfastError, keyHeader } from '../../foundation/std/index.ts';
import type { RequestOptions, ResponsePreferences } from '../../network/calls/index.ts';
import type { Api, Binding, Operation } from './contract.ts';
import { ApiError, InvalidInput, schemasOfReceived } from './errors.ts';
import { requestWriter } from './request.ts';
import { type ErrorEnvelope, operationHeader, type User, userHeader } from './wire.ts';

/** Sends one request to a service. `calls.request` is such a function. */
export type Send = (service: string, request: RequestOptions) => Promise<Received>;

interface Received {
  readonly status: number;
  readonly headers?: Readonly<Record<string, unknown>>;
  json(): unknown;
}

export interface CallOptions extends ResponsePreferences, Pick<RequestOptions, 'signal' | 'headers'> {
  /** The user on whose behalf the call is made. */
  readonly user?: (Pick<User, 'id'> & Partial<User>) | undefined;
}

/** The union of the failures that an operation declares. */
export type ErrorOf<Op extends Operation> = {
  [Reason in keyof Op['errors'] & string]: ApiError<Reason, Arrived<Op['errors'][Reason]>>;
}[keyof Op['errors'] & string];

export type Result<Op extends Operation> =
  | { readonly ok: true; readonly value: Arrived<Op['output']>; readonly error?: undefined }
  | { readonly ok: false; readonly error: ErrorOf<Op> };

export interface Call<Op extends Operation> {
  /** Rejects with an `ApiError` for a declared failure, and with a `HoldfastError` for any other. */
  (input: InputOf<Op['input']>, options?: CallOptions): Promise<Arrived<Op['output']>>;
  /** The same call, but a declared failure is returned, with its type. */
  result(input: InputOf<Op['input']>, options?: CallOptions): Promise<Result<Op>>;
}

export type Client<A extends Api> = {
  readonly [Name in keyof A['operations']]: Call<A['operations'][Name]>;
};

export type Clients<Uses extends Readonly<Record<string, Api>>> = {
  readonly [Name in keyof Uses]: Client<Uses[Name]>;
};

/** Creates a typed client. Internal operations, and calls on behalf of a user, need `clusterKey`. */
export function createClient<A extends Api>(api: A, send: Send, clusterKey?: string): Client<A> {
  const keyHeaders = clusterKey === undefined ? undefined : { [keyHeader]: clusterKey };
  const methods = api.bindings.map((binding) => {
    const { name, method, isRetryable: idempotent } = binding;
    // Outside the cluster, the gateway would drop the header and a browser would need a preflight for it.
    const named =
      keyHeaders && binding.params.length > 0 ? { [operationHeader]: `${api.name}.${name}` } : undefined;
    const ownHeaders = binding.isPublic ? named : keyHeaders;
    const anonymous = { route: `${method} ${binding.path}` };
    const write = requestWriter(binding, api.bindings);
    const call = async (input: unknown, options?: CallOptions): Promise<unknown> => {
      const { path, json } = await write(input);
      const user = options?.user && encodeUser(options.user);
      const given = user === undefined ? ownHeaders : { ...keyHeaders, ...named, [userHeader]: user };
      const headers = options?.headers === undefined ? given : { ...options.headers, ...given };
      const needsHttp = options?.headers !== undefined || options?.responseBytesMax !== undefined;
      const link = needsHttp ? undefined : user === undefined ? anonymous : { ...anonymous, user };
      const response = await send(api.name, { idempotent, ...options, method, path, json, headers, link });
      if (response.status === 200) return decodeOutput(binding.operation.output, response.json());
      if (response.status !== 204) throw await errorOf(response, api, binding);
      return undefined;
    };
    const result = (input: unknown, options?: CallOptions): Promise<unknown> =>
      call(input, options).then(
        (value) => ({ ok: true, value }),
        (error: unknown) => {
          const isDeclared = error instanceof ApiError && binding.operation.errors?.[error.reason];
          return isDeclared ? { ok: false, error } : Promise.reject(error);
        },
      );
    return [name, Object.assign(call, { result })];
  });
  return Object.fromEntries(methods) as Client<A>;
}

const encodeUser = ({ id, claims = {} }: NonNullable<CallOptions['user']>): string =>
  Buffer.from(JSON.stringify({ id, claims })).toString('base64url');

async function errorOf(response: Received, api: Api, { name, operation }: Binding): Promise<HoldfastError> {
  const { code = '', message, fields, reason, data } = envelopeOf(response);
  const text = message ?? `${api.name}.${name} responded with status ${response.status}.`;
  if (reason !== undefined) {
    const schema = operation.errors?.[reason];
    const error = new ApiError(reason, await decodeOutput(schema, data), text);
    schemasOfReceived.set(error, schema);
    return error;
  }
  if (fields !== undefined) return new InvalidInput(text, fields);
  const retryAfterS = Number(response.headers?.['retry-after']);
  return new HoldfastError(Object.hasOwn(errorCodes, code) ? (code as ErrorCode) : 'unknown', text, {
    answered: true,
    ...(retryAfterS >= 0 && { retryAfterMs: retryAfterS * 1_000 }),
  });
}

function envelopeOf(response: Received): Partial<ErrorEnvelope['error']> {
  try {
    return (response.json() as ErrorEnvelope).error ?? {};
  } catch {
    return {};
  }
}

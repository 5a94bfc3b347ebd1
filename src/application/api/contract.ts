import type { Json, OutputOf, Schema } from '../../foundation/schema/index.ts';

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

/** An expected failure with a status of its own, from 400 to 499. */
export interface DeclaredFailure {
  readonly status: number;
  readonly data?: Schema | undefined;
}

/** The bounds of an upload or a download. */
export interface FileTransferLimits {
  readonly bytesMax: number;
  /** The allowed media types, such as `application/pdf` or `image/*`. The default is any. */
  readonly types?: readonly string[] | undefined;
}

/**
 * One operation of a contract.
 *
 * @example
 * const get = { http: 'GET /notes/:id', input: NoteId, output: Note } satisfies Operation;
 */
export interface Operation {
  /**
   * The public route. Without one, the operation is served at `POST /rpc/<name>` and requires the cluster
   * key.
   */
  readonly http?: `${Method} /${string}` | undefined;
  /** The services that may call an operation without `http`. By default all may. */
  readonly callers?: readonly string[] | undefined;
  /** Whether the handler gets a verified `user`. The default is `none`. */
  readonly auth?: 'none' | 'optional' | 'required' | undefined;
  readonly input?: Schema | undefined;
  /** Reads the input of a POST, PUT or PATCH from the query. A body must be JSON, and is not used. */
  readonly inputIn?: 'query' | undefined;
  readonly output?: Schema | undefined;
  /** The status of a success or a redirect. Given a list, the handler chooses one, by default the first. */
  readonly status?: number | readonly number[] | undefined;
  /** The expected failures by name, each with the schema of its data, and optionally a status. */
  readonly errors?: Readonly<Record<string, Schema | DeclaredFailure>> | undefined;
  /** The status for input that does not match its schema. The default is the API's, or 400. */
  readonly invalidStatus?: number | undefined;
  /** An object schema of the request's headers. */
  readonly headers?: Schema | undefined;
  /** An object schema of the request's cookies. */
  readonly cookies?: Schema | undefined;
  /** An object schema of the headers of a successful response, with lower-case names. */
  readonly responseHeaders?: Schema | undefined;
  /** In place of `output`, the schema of each item. The handler is an async generator. */
  readonly stream?: Schema | undefined;
  /**
   * Returns the position of an item in the stream. When a client reconnects, the handler gets the last item's
   * position as `after`.
   */
  readonly cursor?: ((item: never) => string | number) | undefined;
  /** The request's body is a file, and the input is in the URL. */
  readonly upload?: FileTransferLimits | undefined;
  /**
   * The input may also come from an HTML form or `FormData`, with files in its fields. `bytesMax` limits the
   * whole body, in place of the service's limit. Cross-origin browser requests are refused.
   */
  readonly form?: boolean | { readonly bytesMax: number } | undefined;
  /**
   * The response body is a file. If `output` is also set, the body is a file only when the handler returns a
   * `Blob`.
   */
  readonly download?: FileTransferLimits | undefined;
  /** Gives the handler a `signal` that is aborted when the client disconnects. */
  readonly abortable?: boolean | undefined;
  /** Gives the handler the body's bytes as `request.rawBody`, to check a signature. */
  readonly rawBody?: boolean | undefined;
  /**
   * Accepts a browser's request from a page of any origin, such as the return from a payment page. The
   * request carries the user's cookies, so the handler must not act on those alone.
   */
  readonly crossSite?: boolean | undefined;
  /** The input is in the URL, and a body is ignored even if it is not JSON. */
  readonly ignoresBody?: boolean | undefined;
  /**
   * Makes the operation take effect once for each key, which is a function of the input or the header
   * `Idempotency-Key`. Its handler gets a transaction.
   */
  readonly idempotencyKey?: ((input: never) => string | number) | 'header' | undefined;
  /**
   * What a repeated request must have in common with the first one. With `key`, its input and headers may
   * differ, as they do when a webhook is delivered again. The default is `request`.
   */
  readonly idempotencyMatch?: 'request' | 'key' | undefined;
  /**
   * Declares that the handler is safe to repeat, even while it is still running. By default this holds only
   * for GET.
   *
   * `'keyed'` also declares that every repetition gets the same response, as when the handler runs a saga
   * with a key from its input. A retry's refusal is then final, and not reported as an unknown outcome.
   */
  readonly idempotent?: boolean | 'keyed' | undefined;
  /** How long clients and the gateway wait for the response. They send no second request meanwhile. */
  readonly timeoutMs?: number | undefined;
  /** One line for OpenAPI and the console. */
  readonly summary?: string | undefined;
}

export type OperationsByName = Readonly<Record<string, Operation>>;

/** Where a request carries the credential that the service's `authenticate` reads. */
export type CredentialLocation =
  | {
      readonly header: string;
      /** The word before the token in `Authorization`, such as `Bearer` or `Token`. */
      readonly scheme?: string | undefined;
    }
  | { readonly cookie: string };

export interface ApiOptions {
  /**
   * The path prefix under which the gateway serves the public operations. The gateway strips it before
   * forwarding a request.
   */
  readonly prefix?: string | undefined;
  /** Declares that the service authenticates requests itself, so the gateway demands no token. */
  readonly credentials?: CredentialLocation | readonly CredentialLocation[] | undefined;
  /** The schema of what the service's `errorBody` returns, for OpenAPI. */
  readonly errorBody?: Schema | undefined;
  /** The status for input that does not match its schema. The default is 400. */
  readonly invalidStatus?: number | undefined;
}

/** @internal The HTTP mapping of an operation: its route, and where its input goes. */
export interface Binding {
  readonly name: string;
  readonly method: string;
  readonly path: string;
  /** The input fields that are segments of the path. */
  readonly params: readonly string[];
  /** Whether the other fields are in the body. Otherwise they are in the query. */
  readonly hasBody: boolean;
  readonly isPublic: boolean;
  readonly auth: NonNullable<Operation['auth']>;
  /** Whether clients and the gateway may repeat a request, provided that it has its idempotency key. */
  readonly isRetryable: boolean;
  readonly operation: Operation;
}

/** The contract of a service. */
export interface Api<Ops extends OperationsByName = OperationsByName> extends ApiOptions {
  /** The name of the service. */
  readonly name: string;
  readonly operations: Ops;
  readonly bindings: readonly Binding[];
}

/** The schema of the data of a declared failure. */
export type FailureDataOf<Declared> = Declared extends Schema
  ? Declared
  : Declared extends { readonly data: infer Data }
    ? Data
    : undefined;

/** Infers the parameter type of each operation's `idempotencyKey` function from its `input`. */
type Keyed<Inputs> = {
  readonly [Name in keyof Inputs]: Omit<Operation, 'input' | 'idempotencyKey' | 'cursor'> & {
    readonly input?: Inputs[Name];
    readonly idempotencyKey?: ((input: OutputOf<Inputs[Name]>) => string | number) | 'header';
  };
};

/** Infers the parameter type of each operation's `cursor` function from its `stream`. */
type Positioned<Items> = {
  readonly [Name in keyof Items]: {
    readonly stream?: Items[Name];
    readonly cursor?: (item: Json<OutputOf<Items[Name]>>) => string | number;
  };
};

/** `defineApi` without its validation, which is left out of browser bundles. The service still validates. */
export function bindApi<Inputs, const Ops, Items = unknown>(
  name: string,
  operations: Ops & Keyed<Inputs> & Positioned<Items>,
  options?: ApiOptions,
): Api<Extract<Ops, OperationsByName>> {
  const bindings = Object.entries(operations as OperationsByName).map(([name, operation]): Binding => {
    const { http, auth = 'none', idempotent, idempotencyKey, upload, inputIn } = operation;
    const [method = '', path = ''] = (http ?? `POST /rpc/${name}`).split(' ');
    const params = [...path.matchAll(/:(\w+)/g)].map(([, param = '']) => param);

    const methodHasBody = method !== 'GET' && method !== 'DELETE';
    const isInputInUrl = upload || inputIn || operation.ignoresBody;

    return {
      name,
      method,
      path,
      params,
      hasBody: methodHasBody && !isInputInUrl,
      isPublic: http !== undefined,
      auth,
      isRetryable: !!(idempotent ?? (idempotencyKey || method === 'GET')),
      operation,
    };
  });

  return { ...options, name, operations: operations as Extract<Ops, OperationsByName>, bindings };
}

/** @internal The paths that Holdfast itself serves on every service. */
export const reservedPathPattern = /^\/(health$|ready$|metrics$|_holdfast\/)/;

/** @internal The schema of a declared failure's data, if the operation declares it and it has data. */
export function failureDataSchemaOf({ errors }: Operation, reason: string): Schema | undefined {
  const declared = errors?.[reason];
  return declared && ('~standard' in declared ? declared : declared.data);
}

/** @internal The statuses of a success. The first is the default. */
export const successStatusesOf = ({ status, output, stream, download }: Operation): readonly number[] =>
  [status ?? (output || stream || download ? 200 : 204)].flat();

/** @internal */
export const isRedirect = (status: number): boolean => status >= 300 && status < 400;

/**
 * @internal Whether the operation has a body that is not one JSON value, or can be aborted. Such calls need
 * HTTP, and cannot go over a link.
 */
export const needsHttpTransport = ({
  stream,
  upload,
  download,
  rawBody,
  abortable,
  form,
}: Operation): boolean => Boolean(stream || upload || download || rawBody || abortable || form);

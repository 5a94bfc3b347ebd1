import type { HandedOver, InputOf, OutputOf } from '../../../foundation/schema/index.ts';
import type { AnyTables, Transaction } from '../../../storage/database/index.ts';
import type { Api, FailureDataOf, Operation } from '../contract.ts';
import type { ApiError } from '../errors.ts';
import type { User } from '../wire.ts';
import type { Download } from './download.ts';
import type { OperationRequest, OperationResponse, ResponseHeaders } from './exchange.ts';
import type { Upload } from './upload.ts';

/** Resolves to `Then` if the operation has the option. */
type With<Op, Option extends string, Then> = Op extends {
  readonly [Name in Option]: object | string | true;
}
  ? Then
  : unknown;

/** The type of `request.headers` or `request.cookies`: the schema's output if there is one, or raw text. */
type Declared<Texts, S> = [S] extends [object] ? OutputOf<S> & Readonly<Record<string, unknown>> : Texts;

type RequestOf<Op extends Operation> = Omit<OperationRequest, 'headers' | 'cookies'> & {
  readonly headers: Declared<OperationRequest['headers'], Op['headers']>;
  readonly cookies: Declared<OperationRequest['cookies'], Op['cookies']>;
} & With<Op, 'rawBody', { readonly rawBody: Buffer }>;

type FailArguments<Data> = [Data] extends [object]
  ? [data: HandedOver<InputOf<Data>>, message?: string]
  : [data?: undefined, message?: string];

/**
 * Makes a call only in the first run of a handler. When a conflict makes the handler run again, it gets the
 * same result or error. `call` must not use `tx`, and each call of a handler needs its own name.
 */
export type CallOnceAcrossRetries = <T>(name: string, call: () => T | Promise<T>) => Promise<T>;

/** What a handler gets in addition to the service's context. */
export type OperationContext<Op extends Operation, Tables = AnyTables, Who = User> = {
  readonly user: Op['auth'] extends 'required'
    ? Who
    : Op['auth'] extends 'optional'
      ? Who | undefined
      : undefined;
  /** Creates one of the operation's declared errors, to be thrown. */
  fail<Reason extends keyof Op['errors'] & string>(
    reason: Reason,
    ...rest: FailArguments<FailureDataOf<Op['errors'][Reason]>>
  ): ApiError;
  readonly request: RequestOf<Op>;
  readonly response: OperationResponse<Op['status'] extends readonly (infer Each)[] ? Each : Op['status']>;
} & With<
  Op,
  'idempotencyKey',
  {
    readonly tx: Transaction<Tables>;
    /**
     * A key that is the same for every retry of this request, and for no other request. Pass it to the
     * services that the handler calls.
     */
    readonly idempotencyKey: string;
  }
> &
  (Op extends { readonly idempotencyKey: 'header' } ? { readonly once: CallOnceAcrossRetries } : unknown) &
  With<Op, 'upload', Lasting & { readonly file: Upload }> &
  With<Op, 'download', Lasting> &
  With<Op, 'abortable', Lasting> &
  With<
    Op,
    'stream',
    Lasting & {
      /** The cursor of the last item that the client has, if it continues a stream. */
      readonly after: string | undefined;
    }
  >;

interface Lasting {
  /**
   * Aborted when the response has ended or the client has disconnected. For a stream, it is also aborted when
   * the service drains.
   */
  readonly signal: AbortSignal;
}

type Returned<Op extends Operation> = Op extends { readonly stream: object }
  ? AsyncIterable<HandedOver<InputOf<Op['stream']>>>
  : Op extends { readonly output: object }
    ? Awaitable<
        HandedOver<InputOf<Op['output']>> | (Op extends { readonly download: object } ? Blob : never)
      >
    : Op extends { readonly download: object }
      ? Awaitable<Download | Blob>
      : unknown;

type Awaitable<Value> = Value | Promise<Value>;

/**
 * Optional functions, by operation, that decide whether a user may call it. `params` are the path parameters,
 * as text.
 */
export type Authorizers<A extends Api, Who> = {
  readonly [Name in keyof A['operations']]?: (
    user: OperationContext<A['operations'][Name], unknown, Who>['user'],
    params: Readonly<Record<string, string | undefined>>,
  ) => Awaitable<boolean>;
};

/**
 * The handlers of an API. `Hidden` lists the names in `uses`, which replace context members of the same name.
 */
export type Handlers<A extends Api, Context, Tables = AnyTables, Who = User, Hidden = never> = {
  readonly [Name in keyof A['operations']]: (
    input: OutputOf<A['operations'][Name]['input']>,
    context: Context & OmitIfPresent<OperationContext<A['operations'][Name], Tables, Who>, Hidden>,
  ) => Returned<A['operations'][Name]>;
};

export type OmitIfPresent<T, Hidden> = [keyof T & Hidden] extends [never] ? T : Omit<T, keyof T & Hidden>;

/** The response of the handler, or of its declared failure. Middleware must return it. */
export interface MiddlewareOutcome<Added = unknown> {
  readonly status: number;
  /** Never set at run time. The field only carries the type of what the middleware has added. */
  readonly added?: Added;
}

/** What middleware gets in addition to the service's context. */
export interface MiddlewareContext<Who = User> {
  /** The operation's entry in the contract. */
  readonly operation: Operation & { readonly name: string };
  /** The validated input. */
  readonly input: unknown;
  readonly user: Who | undefined;
  readonly request: OperationRequest;
  readonly response: ResponseHeaders;
  /** Creates an error that the operation declares, to be thrown. */
  fail(reason: string, data?: unknown, message?: string): ApiError;
}

/** Runs the remaining middleware and the handler, whose contexts get the members of `added`. */
export type Next = <Added extends object = object>(added?: Added) => Promise<MiddlewareOutcome<Added>>;

/**
 * Wraps every handler of a service. What it passes to `next` is added to the handler's context.
 *
 * @example
 * const timed: Middleware = async ({ log }, next) => {
 *   const startMs = performance.now();
 *   return next().finally(() => log.info('handled', { ms: performance.now() - startMs }));
 * };
 */
export type Middleware<Context = MiddlewareContext, Added = unknown> = (
  context: Context,
  next: Next,
) => Promise<MiddlewareOutcome<Added>>;

/** A list of middleware. The types track what the first four entries add to the context. */
export type MiddlewareChain<Context, A1, A2, A3, A4> = readonly [
  Middleware<Context, A1>?,
  Middleware<Context & NoInfer<A1>, A2>?,
  Middleware<Context & NoInfer<A1 & A2>, A3>?,
  Middleware<Context & NoInfer<A1 & A2 & A3>, A4>?,
  ...Middleware<Context & NoInfer<A1 & A2 & A3 & A4>>[],
];

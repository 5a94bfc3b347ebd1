import type { DecodedOutput, HandedOver, InputOf, OutputOf } from '../../../foundation/schema/index.ts';
import type { Api, FailureDataOf, Operation } from '../contract.ts';
import type { ApiError } from '../errors.ts';

/** The call options that both the browser's client and a service's client accept. */
export interface FetchCallOptions {
  readonly signal?: AbortSignal | undefined;
  /** The timeout of the call. For a stream or a download, the timeout ends when the response begins. */
  readonly timeoutMs?: number | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** For `idempotencyKey: 'header'`. The default is a new random key for each call. */
  readonly idempotencyKey?: string | undefined;
  /** The cursor of the item after which a stream begins. */
  readonly after?: string | number | undefined;
  /**
   * The body of an upload, whose media type is the Blob's `type`. For an operation without input, it is the
   * raw body.
   */
  readonly file?: Blob | undefined;
}

/**
 * The union of the failures that an operation declares.
 *
 * @example
 * const explain = (error: ErrorOf<typeof Payments.operations.charge>) => `At most ${error.data.limit}`;
 */
export type ErrorOf<Op extends Operation> = {
  [Reason in keyof Op['errors'] & string]: ApiError<
    Reason,
    DecodedOutput<FailureDataOf<Op['errors'][Reason]>>
  >;
}[keyof Op['errors'] & string];

type ValueOf<Op extends Operation> = Op extends { readonly download: object }
  ? Response | (Op extends { readonly output: object } ? DecodedOutput<Op['output']> : never)
  : DecodedOutput<Op['output']>;

export type OperationResult<Op extends Operation> =
  | { readonly ok: true; readonly value: ValueOf<Op>; readonly error?: undefined }
  | { readonly ok: false; readonly error: ErrorOf<Op> };

type Texts<Fields> = { readonly [Name in keyof Fields]: string };

/** A successful response, or a redirect. */
export interface SuccessfulResponse<Op extends Operation> {
  readonly status: number;
  /** The response headers, with lower-case names. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>> &
    (Op extends { readonly responseHeaders: infer S } ? Texts<OutputOf<S>> : unknown);
  readonly value: ValueOf<Op>;
}

type OptionsOf<Op extends Operation, Options> = (Op extends { readonly headers: infer S }
  ? Omit<Options, 'headers'> & {
      readonly headers?: Partial<InputOf<S>> & Readonly<Record<string, unknown>>;
    }
  : Options) &
  (Op extends { readonly upload: object } ? { readonly file: Blob } : unknown);

type Arguments<Op extends Operation, Options> = Op extends { readonly upload: object }
  ? [input: HandedOver<InputOf<Op['input']>>, options: OptionsOf<Op, Options>]
  : [input: HandedOver<InputOf<Op['input']>>, options?: OptionsOf<Op, Options>];

export interface ApiClientMethod<Op extends Operation, Options> {
  /** Rejects with an `ApiError` for a declared failure, and with a `HoldfastError` for any other. */
  (...given: Arguments<Op, Options>): Promise<ValueOf<Op>>;
  /** Makes the call, but returns a declared failure as a typed value instead of rejecting. */
  result(...given: Arguments<Op, Options>): Promise<OperationResult<Op>>;
  /** Makes the call, and also returns the response's status and headers. */
  response(...given: Arguments<Op, Options>): Promise<SuccessfulResponse<Op>>;
}

export type ClientOf<A extends Api, Options> = {
  readonly [Name in keyof A['operations']]: A['operations'][Name] extends { readonly stream: infer Item }
    ? (...given: Arguments<A['operations'][Name], Options>) => AsyncGenerator<DecodedOutput<Item>, void>
    : ApiClientMethod<A['operations'][Name], Options>;
};

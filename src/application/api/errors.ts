import { decodeOutput, type FieldProblem, receivedErrorSchemas } from '../../foundation/schema/index.ts';
import {
  type ErrorCode,
  errorCodes,
  HoldfastError,
  parseRetryAfterMs,
} from '../../foundation/std/index.ts';
import type { ApiClientResponse } from './client/call.ts';
import { type Api, type Binding, failureDataSchemaOf, type Operation } from './contract.ts';
import type { ErrorEnvelope } from './wire.ts';

/**
 * One of the failures that an operation declares in `errors`. The operation had no effect.
 *
 * @example
 * try {
 *   await payments.charge(order);
 * } catch (error) {
 *   if (!(error instanceof ApiError && error.reason === 'declined')) throw error;
 * }
 */
export class ApiError<Reason extends string = string, Data = unknown> extends HoldfastError {
  /** The failure's name in the contract. */
  declare readonly reason: Reason;
  declare readonly data: Data;

  constructor(
    reason: Reason,
    data: Data,
    message = `The operation failed: ${reason}.`,
    code: ErrorCode = defaultCodeOf(reason),
    publicDetails?: unknown,
  ) {
    super(code, message, { answered: true, retryable: false, mayHaveExecuted: false, publicDetails });
    this.reason = reason;
    this.data = data;
  }
}

/**
 * The service has rejected the input of a call, or the client could not send it.
 *
 * @example
 * await orders.place(form).catch((error) => {
 *   if (error instanceof InvalidInput) showProblems(error.fields);
 * });
 */
export class InvalidInput extends HoldfastError {
  declare readonly fields: readonly FieldProblem[];

  constructor(message: string, fields: readonly FieldProblem[]) {
    super('invalid_argument', message, { answered: true });
    this.fields = fields;
  }
}

const defaultCodeOf = (reason: string): ErrorCode =>
  /^(not_found|already_exists|permission_denied)$/.test(reason)
    ? (reason as ErrorCode)
    : 'failed_precondition';

const codeOfStatus = (status: number | undefined): ErrorCode | undefined =>
  (Object.keys(errorCodes) as ErrorCode[]).find((code) => errorCodes[code].httpStatus === status);

/** The HTTP status and the code of a declared failure. */
export function failureStatusAndCodeOf(
  { errors }: Operation,
  reason: string,
): { status: number; code: ErrorCode } {
  const declared = errors?.[reason];
  if (declared !== undefined && !('~standard' in declared)) {
    return { status: declared.status, code: codeOfStatus(declared.status) ?? 'failed_precondition' };
  }

  const code = defaultCodeOf(reason);
  const status = code === 'failed_precondition' ? 422 : errorCodes[code].httpStatus;
  return { status, code };
}

export interface CalledApi extends Api {
  /** Whether it is called by service name, and so belongs to this application, as its errors' details do. */
  readonly isOwn?: boolean;
}

/** Reads the body of an error response, or the event that ends a stream with an error. */
export async function errorFromResponse(
  api: CalledApi,
  { name, operation }: Binding,
  body: unknown,
  { status, headers }: Partial<ApiClientResponse> = {},
): Promise<HoldfastError> {
  const { code, message, fields, reason, data, details } =
    (body as Partial<ErrorEnvelope> | null)?.error ?? {};
  // A gateway route with `errors: 'detail'` sends its message as `{ detail }`.
  const text =
    message ??
    (body as { detail?: string } | null)?.detail ??
    `${api.name}.${name} responded with status ${status}.`;
  const known = Object.hasOwn(errorCodes, code as string) ? (code as ErrorCode) : codeOfStatus(status);

  let error: HoldfastError;
  if (reason !== undefined) {
    const schema = failureDataSchemaOf(operation, reason);
    error = new ApiError(reason, await decodeOutput(schema, data), text, known, details);
    receivedErrorSchemas.set(error, schema);
  } else if (fields !== undefined) {
    error = new InvalidInput(text, fields);
  } else {
    const errorCode = known ?? (status === 502 ? 'unavailable' : 'unknown');
    error = new HoldfastError(errorCode, text, {
      answered: true,
      publicDetails: details,
      retryAfterMs: parseRetryAfterMs(headers?.['retry-after']),
    });
  }

  // Another application's details stay readable. They are not enumerable, so that neither
  // `sendableDetailsOf` nor code that copies or serializes the error passes them on.
  if (details !== undefined && !api.isOwn)
    Object.defineProperty(error, 'publicDetails', { enumerable: false });
  return error;
}

import type { FieldProblem, Schema } from '../../foundation/schema/index.ts';
import { type ErrorCode, errorCodes, HoldfastError } from '../../foundation/std/index.ts';

/** One of the failures that an operation declares in `errors`. The operation had no effect. */
export class ApiError<Reason extends string = string, Data = unknown> extends HoldfastError {
  /** The failure's name in the contract. */
  readonly reason: Reason;
  readonly data: Data;

  constructor(reason: Reason, data: Data, message = `The operation failed: ${reason}.`) {
    super(statusOf(reason) === 422 ? 'failed_precondition' : (reason as ErrorCode), message, {
      answered: true,
    });
    this.reason = reason;
    this.data = data;
  }
}

/** The schema that has yielded the data of an error that a client received. */
export const schemasOfReceived = new WeakMap<Error, Schema | undefined>();

/** The service has rejected the input of a call, or the client could not send it. */
export class InvalidInput extends HoldfastError {
  readonly fields: readonly FieldProblem[];

  constructor(message: string, fields: readonly FieldProblem[]) {
    super('invalid_argument', message, { answered: true });
    this.fields = fields;
  }
}

const reasonsWithStatus: readonly string[] = ['not_found', 'already_exists', 'permission_denied'];

/** The HTTP status of a declared failure. */
export function statusOf(reason: string): number {
  return reasonsWithStatus.includes(reason) ? errorCodes[reason as ErrorCode].httpStatus : 422;
}

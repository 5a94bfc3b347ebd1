import {
  checkCopiedInput,
  describeFieldProblems,
  encodeOutput,
  encodePassedOutput,
  type FieldProblem,
  markAsTransformed,
  type Place,
  receivedErrorSchemas,
  restoreTransformMarks,
  type Schema,
  transformsOf,
  type ValidationResult,
} from '../../../foundation/schema/index.ts';
import { type DetailsLog, HoldfastError, sendableDetailsOf } from '../../../foundation/std/index.ts';
import { currentContext } from '../../../network/calls/serving/index.ts';
import type { EndpointResponse } from '../../service/index.ts';
import type { TransactionError } from '../../transactions/index.ts';
import { type Binding, failureDataSchemaOf } from '../contract.ts';
import { type ApiError, failureStatusAndCodeOf, InvalidInput } from '../errors.ts';
import type { ErrorEnvelope } from '../wire.ts';

/** An operation as its service runs it. */
export interface ServedBinding extends Binding {
  /** The input schemas of all the service's operations that have a transform. */
  readonly inputsOfApi: readonly Schema[];
}

export const errorResponse = (status: number, error: ErrorEnvelope['error']): EndpointResponse => ({
  status,
  body: { error },
});

export function invalidInputResponse(
  status: number,
  problems: readonly FieldProblem[],
  log: DetailsLog,
): EndpointResponse {
  const message = `Invalid input: ${describeFieldProblems(problems)}`;
  const fields = problems.map(({ details: publicDetails, ...problem }) => {
    const details = sendableDetailsOf({ publicDetails }, log);
    return details === undefined ? problem : { ...problem, details };
  });
  return errorResponse(status, { code: 'invalid_argument', message, fields });
}

/** Whether the error is an `ApiError`, or the error of a saga that an `ApiError` aborted. */
export const isDeclaredApiFailure = (
  error: unknown,
): error is HoldfastError & Pick<ApiError, 'reason' | 'data'> & Pick<TransactionError, 'dataTransforms'> =>
  error instanceof HoldfastError && typeof (error as ApiError).reason === 'string';

/** Returns the response for a failure that the operation declares, and throws any other. */
export async function declaredFailureResponse(
  binding: ServedBinding,
  error: unknown,
  log: DetailsLog,
): Promise<EndpointResponse> {
  const { name, operation } = binding;
  if (isDeclaredApiFailure(error) && Object.hasOwn(operation.errors ?? {}, error.reason)) {
    const { message, reason } = error;
    const schema = failureDataSchemaOf(operation, reason);

    // The data of a failure from a downstream call is already parsed, and its transforms must not run twice.
    const received = receivedErrorSchemas.get(error);
    const isParsed = received === schema;
    const root = received
      ? markAsTransformed(received, error.data)
      : restoreTransformMarks(error.data, error.dataTransforms);
    const what = `The data of ${name}'s error ${reason}`;
    const data =
      schema && (await validatedOutput(binding, isParsed ? undefined : schema, error.data, what, root));

    const { status, code } = failureStatusAndCodeOf(operation, reason);
    return errorResponse(status, { code, message, reason, data, details: sendableDetailsOf(error, log) });
  }

  const isUpstream401 =
    error instanceof HoldfastError && error.answered && error.code === 'unauthenticated';
  const isRejectedCall = error instanceof InvalidInput || isUpstream401;
  if (!isRejectedCall) throw error;

  // The error is wrapped, because this operation's caller is not at fault and must not receive the 400 or 401
  // of a downstream call.
  throw new Error(`A call made by ${name} was rejected`, { cause: error });
}

/** A handler that breaks its contract is a server error. The details go to the log, not to the caller. */
export async function validatedOutput(
  binding: ServedBinding,
  schema: Schema | undefined,
  value: unknown,
  what: string,
  root?: Place,
): Promise<unknown> {
  const result = await (transformsOf(schema).length > 0
    ? encodeTransformedOutput(binding, schema, value, root)
    : encodeOutput(schema, value));
  if (result.problems === undefined) return result.value;

  const problems = describeFieldProblems(result.problems);
  throw new Error(`${what} does not match its schema, or cannot be sent: ${problems}`);
}

/** A stored row may have come through the input of any operation, so all of them count. */
async function encodeTransformedOutput(
  { inputsOfApi }: ServedBinding,
  schema: Schema | undefined,
  value: unknown,
  root: Place | undefined,
): Promise<ValidationResult<unknown>> {
  const inputs = { schemas: inputsOfApi, current: currentContext()?.earlierInputs?.current };
  const checkingCopies = checkCopiedInput(schema, value, inputs, root);

  const [encoded, problems] = await Promise.all([encodePassedOutput(schema, value, root), checkingCopies]);
  return problems === undefined ? encoded : { problems };
}

/** Passes on what a handler has returned or yielded. One of Holdfast's errors counts as thrown. */
export function throwIfError<T>(returned: T): T {
  if (returned instanceof HoldfastError) throw returned;
  return returned;
}

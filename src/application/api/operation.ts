import { describeProblems, encodeOutput, type Schema } from '../../foundation/schema/index.ts';
import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { Endpoint, EndpointResponse, ServiceContext } from '../service/index.ts';
import type { Binding } from './contract.ts';
import { ApiError, InvalidInput, schemasOfReceived, statusOf } from './errors.ts';
import type { IdempotencyStore } from './idempotency.ts';
import { acceptedInput, inputReader } from './input.ts';
import type { Users } from './users.ts';
import type { ErrorEnvelope } from './wire.ts';

export type AnyHandler = (input: unknown, context: object) => unknown;

export interface OperationParts {
  readonly context: ServiceContext;
  /** The service's context with its clients, which handlers get. */
  readonly scope: object;
  readonly users: Users | undefined;
  readonly store: IdempotencyStore | undefined;
}

/** Wraps a handler with authentication, validation and deduplication. */
export function endpointOf(binding: Binding, handler: AnyHandler, parts: OperationParts): Endpoint {
  const { name, method, path, isPublic, auth, operation } = binding;
  const { context, scope, users, store } = parts;
  const read = inputReader(binding);
  const run = async (input: unknown, own: object): Promise<EndpointResponse> => {
    // The prototype supplies `database`, which throws a clear error if the service has none.
    const output = await handler(input, Object.assign(Object.create(context), scope, own));
    const body = operation.output && (await checked(operation.output, output, `The output of ${name}`));
    return body === undefined ? { status: 204 } : { status: 200, body };
  };
  const handle: Endpoint['handle'] = async (request) => {
    const user = auth === 'none' ? undefined : await must(users, 'users').identify(request.headers);
    if (user === undefined && auth === 'required') {
      throw new HoldfastError('unauthenticated', 'Sign in, and send the token through the gateway.');
    }
    const { sent, input } = await acceptedInput(operation.input, read(request));
    if (input.problems !== undefined) {
      const message = `Invalid input: ${describeProblems(input.problems)}`;
      return failure(400, { code: 'invalid_argument', message, fields: input.problems });
    }
    if (operation.idempotencyKey === undefined) {
      return run(input.value, { user, fail }).catch((error: unknown) => declaredFailure(binding, error));
    }
    const key = operation.idempotencyKey(input.value as never);
    const keyed = { operation: name, user: user?.id, key, input: sent };
    const keys = must(store, 'a store of idempotency keys');
    try {
      return await keys.once(keyed, (tx) => run(input.value, { user, fail, tx }));
    } catch (error) {
      // The failure is stored too. Otherwise a delayed duplicate could succeed after the caller has seen it.
      const response = await declaredFailure(binding, error);
      return keys.once(keyed, async () => response);
    }
  };
  return { method, path, isInternal: !isPublic, handle };
}

function fail(reason: string, data: unknown, message?: string): ApiError {
  return new ApiError(reason, data, message);
}

/** An `ApiError`, or the error of a saga that was aborted by one. */
const hasReason = (error: unknown): error is HoldfastError & Pick<ApiError, 'reason' | 'data'> =>
  error instanceof HoldfastError && typeof (error as ApiError).reason === 'string';

/** Returns the response for a failure that the operation declares, and throws any other. */
async function declaredFailure({ name, operation }: Binding, error: unknown): Promise<EndpointResponse> {
  const { errors = {} } = operation;
  if (hasReason(error) && Object.hasOwn(errors, error.reason)) {
    const { code, message, reason } = error;
    // A failure that is passed on has been through its schema, whose transforms must not run again.
    const data = await checked(
      schemasOfReceived.get(error) === errors[reason] ? undefined : errors[reason],
      error.data,
      `The data of ${name}'s error ${reason}`,
    );
    return failure(statusOf(reason), { code, message, reason, data });
  }
  const isUpstream401 =
    error instanceof HoldfastError && error.answered && error.code === 'unauthenticated';
  if (!(error instanceof InvalidInput || isUpstream401)) throw error;
  // The caller of this operation is not at fault, so it must not get the 400 or the 401.
  throw new Error(`A call made by ${name} was rejected`, { cause: error });
}

/** A handler that breaks its contract is a server error. The details go to the log, not to the caller. */
async function checked(schema: Schema | undefined, value: unknown, what: string): Promise<unknown> {
  const result = await encodeOutput(schema, value);
  if (result.problems === undefined) return result.value;
  throw new Error(
    `${what} does not match its schema, or cannot be sent: ${describeProblems(result.problems)}`,
  );
}

const failure = (status: number, error: ErrorEnvelope['error']): EndpointResponse => ({
  status,
  body: { error },
});

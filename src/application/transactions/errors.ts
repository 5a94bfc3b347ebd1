import {
  markAsTransformed,
  receivedErrorSchemas,
  toJson,
  transformMarksAt,
} from '../../foundation/schema/index.ts';
import {
  type DetailsLog,
  describeError,
  type ErrorCode,
  HoldfastError,
  recognizeAcrossCopies,
  sendableDetailsOf,
} from '../../foundation/std/index.ts';
import type { ParticipationState } from './core/participation.ts';
import type { Failure } from './core/record.ts';
import type { AttemptDeliveryStatus, SagaStepOutcome } from './core/saga.ts';
import type { StepDefinition } from './define.ts';
import { limits } from './limits.ts';
import type { ParticipantStepRequest } from './wire.ts';

/**
 * A transaction was aborted, and the code and message are those of the step that refused. With the code
 * `deadline_exceeded` its outcome is not known yet, and it continues. With `unknown` it was abandoned, and
 * an effect may remain.
 *
 * @example
 * await sagas.checkout.run(order, { key: order.id }).catch((error) => {
 *   if (!(error instanceof TransactionError && error.code === 'deadline_exceeded')) throw error;
 * });
 */
export class TransactionError extends HoldfastError {
  readonly transactionId: string;
  /** The step that refused or failed. */
  readonly step: string | undefined;
  /** Set if the step was refused with a failure that an API declares. */
  readonly reason: string | undefined;
  readonly data: unknown;
  /** @internal */
  readonly dataTransforms?: Failure['dataTransforms'];

  constructor(transactionId: string, failure: Failure) {
    const { code, message, step, reason, data, publicDetails } = failure;
    const mayHaveExecuted = code === 'deadline_exceeded' || code === 'unknown';
    const retryAfterMs = code === 'unavailable' ? 1_000 : undefined;
    super(code, message, { mayHaveExecuted, retryAfterMs, publicDetails });
    this.transactionId = transactionId;
    this.step = step;
    this.reason = reason;
    this.data = data;
    this.dataTransforms = failure.dataTransforms;
  }
}

recognizeAcrossCopies(TransactionError, 'TransactionError');

const refusalCodes: readonly ErrorCode[] = [
  'invalid_argument',
  'not_found',
  'already_exists',
  'permission_denied',
  'failed_precondition',
  'aborted',
  'out_of_range',
];

/** Returns the refusal that a step has thrown, or undefined for an error that is worth another attempt. */
export function stepRefusalFromError(error: unknown, log: DetailsLog): Failure | undefined {
  if (!(error instanceof HoldfastError) || !refusalCodes.includes(error.code)) return undefined;
  const { code, message, reason, data } = error as HoldfastError & Pick<Failure, 'reason' | 'data'>;
  const dataTransforms =
    error instanceof TransactionError
      ? error.dataTransforms
      : transformMarksAt(markAsTransformed(receivedErrorSchemas.get(error), data));
  const publicDetails = sendableDetailsOf(error, log);
  return {
    code,
    message: message.slice(0, limits.errorLengthMax),
    reason,
    data: toJson(data).json,
    ...(publicDetails !== undefined && { publicDetails }),
    ...(dataTransforms && { dataTransforms }),
  };
}

export function deliveryStatusFromError(error: unknown): AttemptDeliveryStatus | undefined {
  if (error instanceof HoldfastError) {
    if (!error.mayHaveExecuted) return 'unsent';
    return error.code === 'deadline_exceeded' || error.code === 'unavailable' ? 'cut off' : undefined;
  }
  return isCutOff(error, 0) ? 'cut off' : undefined;
}

const cutOff =
  /^((Timeout|Abort)Error|ECONNRESET|EPIPE|ETIMEDOUT|UND_ERR_(SOCKET|(HEADERS|BODY)_TIMEOUT))$/;

/** `fetch` and most client libraries give the socket's error as a cause. */
function isCutOff(error: unknown, depth: number): boolean {
  if (!(error instanceof Error) || depth > limits.causesMax) return false;
  const { name, code, cause } = error as Error & { code?: unknown };
  return cutOff.test(name) || (typeof code === 'string' && cutOff.test(code)) || isCutOff(cause, depth + 1);
}

export const truncatedErrorText = (error: unknown): string =>
  describeError(error).slice(0, limits.errorLengthMax);

export const transactionApiMisuseError = (text: string): HoldfastError =>
  new HoldfastError('internal', text);

/** A request contradicts a participant's record of its step, so one of their databases has lost data. */
export function stepConflictError(
  { id, step, phase }: ParticipantStepRequest,
  state: ParticipationState | undefined,
): HoldfastError {
  const what = `Cannot ${phase} a step that is ${state ?? 'unknown'}.`;
  if (phase !== 'commit') return transactionApiMisuseError(what);

  return transactionApiMisuseError(
    `${what} This participant no longer has its vote, as after a restore of its database. Give the commit ` +
      `up with: npx holdfast transactions skip ${id} ${step} --reason <text>. ` +
      'Then carry out its effect yourself.',
  );
}

/** Converts what a step's code has thrown. A step is irreversible if it is a pivot or a final step. */
export function stepOutcomeFromError(
  error: unknown,
  step: StepDefinition,
  isIrreversible: boolean,
  log: DetailsLog,
): SagaStepOutcome {
  const failure = stepRefusalFromError(error, log);
  if (failure) return { type: 'refused', failure, isConclusive: step.isRefusalConclusive };

  // A step that is not irreversible is compensated even if the failed call was never sent, because the step
  // may have made earlier calls.
  const delivery = deliveryStatusFromError(error);
  const reach = delivery === 'unsent' && !isIrreversible ? undefined : delivery;
  return { type: 'failed', error: truncatedErrorText(error), attemptsMax: step.attemptsMax, reach };
}

export const stepTimeoutError = (timeoutMs: number): HoldfastError =>
  new HoldfastError('deadline_exceeded', `The step did not finish within ${timeoutMs} ms.`);

/**
 * Refuses the input of a call that would pass through a transform twice, and marks what a call returns. The
 * browser's client lacks this, because it has no parsed values to pass on.
 */
import {
  checkPassedInput,
  hasRepeatedTransforms,
  markAsTransformed,
  receivedErrorSchemas,
  type Schema,
  transformsOf,
} from '../../../foundation/schema/index.ts';
import { type Api, failureDataSchemaOf, type Operation } from '../contract.ts';
import { ApiError } from '../errors.ts';
import { invalidInputOf } from './request.ts';

type Call = (input: unknown, options?: unknown) => Promise<unknown>;
type Method = Call & { readonly result: Call; readonly response: Call };
type StreamMethod = (input: unknown, options?: unknown) => AsyncIterable<unknown>;

/** What `result` and `response` return. */
interface CallOutcome {
  readonly value?: unknown;
  readonly error?: unknown;
}

/** Replaces the methods of those operations whose schemas have transforms. */
export function withTransformGuards(api: Api, methods: object): object {
  const guarded = api.bindings
    .filter(({ operation }) => hasTransforms(operation))
    .map(({ name, operation }) => {
      const guard = operation.stream ? guardStream : guardCall;
      return [name, guard(operation, Reflect.get(methods, name))];
    });
  return Object.assign(methods, Object.fromEntries(guarded));
}

function hasTransforms(operation: Operation): boolean {
  const { input, output, stream, errors = {} } = operation;
  const failureData = Object.keys(errors).map((reason) => failureDataSchemaOf(operation, reason));
  return [input, output, stream, ...failureData].some((schema) => transformsOf(schema).length > 0);
}

function guardCall({ input, output }: Operation, method: Method): Method {
  const wrap =
    (call: Call, outcomeOf: (returned: unknown) => CallOutcome): Call =>
    async (given, options) => {
      // The argument is read before the first `await`, because the caller may reuse it for its next call.
      const sent = hasRepeatedTransforms(input, given) ? await inputToSend(input, given) : given;
      const returned = await call(sent, options).catch(markAndThrow);

      const { value, error } = outcomeOf(returned);
      markAsTransformed(output, value);
      markFailureData(error);
      return returned;
    };

  const call = wrap(method, (value) => ({ value }));
  return Object.assign(call, {
    result: wrap(method.result, (returned) => returned as CallOutcome),
    response: wrap(method.response, (returned) => returned as CallOutcome),
  });
}

function guardStream({ input, stream }: Operation, method: StreamMethod): StreamMethod {
  return async function* (given, options) {
    try {
      for await (const item of method(await inputToSend(input, given), options)) {
        markAsTransformed(stream, item);
        yield item;
      }
    } catch (error) {
      markAndThrow(error);
    }
  };
}

async function inputToSend(schema: Schema | undefined, given: unknown): Promise<unknown> {
  const checked = await checkPassedInput(schema, given);
  if (checked.problems === undefined) return checked.value;
  throw invalidInputOf(checked.problems);
}

function markFailureData(error: unknown): void {
  if (error instanceof ApiError) markAsTransformed(receivedErrorSchemas.get(error), error.data);
}

function markAndThrow(error: unknown): never {
  markFailureData(error);
  throw error;
}

/**
 * Keeps the values of a call from passing through a transform twice. It is no part of the browser's client,
 * which has no parsed values to pass on.
 */
import {
  markAsTransformed,
  restoreTransformArguments,
  transformsOf,
} from '../../../foundation/schema/index.ts';
import type { Api, Operation } from '../contract.ts';

type Call = (input: unknown, options?: unknown) => Promise<unknown>;
type Method = Call & { readonly result: Call; readonly response: Call };

/** Replaces the methods of those operations whose schemas have transforms. */
export function withTransformGuards(api: Api, methods: object): object {
  const guarded = api.bindings
    .filter(({ operation }) => !operation.stream && hasTransforms(operation))
    .map(({ name, operation }) => [name, guard(operation, Reflect.get(methods, name))]);
  return Object.assign(methods, Object.fromEntries(guarded));
}

const hasTransforms = ({ input, output }: Operation): boolean =>
  transformsOf(input).length > 0 || transformsOf(output).length > 0;

function guard({ input, output }: Operation, method: Method): Method {
  const wrap =
    (call: Call, outputIn: (returned: unknown) => unknown): Call =>
    async (given, options) => {
      const returned = await call(await restoreTransformArguments(input, given), options);
      markAsTransformed(output, outputIn(returned));
      return returned;
    };

  const call = wrap(method, (returned) => returned);
  const valueIn = (returned: unknown): unknown => (returned as { readonly value?: unknown }).value;
  return Object.assign(call, {
    result: wrap(method.result, valueIn),
    response: wrap(method.response, valueIn),
  });
}

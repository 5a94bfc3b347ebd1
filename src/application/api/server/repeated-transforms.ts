import { repeatedTransformsOf, type Schema, transformsOf } from '../../../foundation/schema/index.ts';
import type { Api, Binding } from '../contract.ts';

interface Receiver {
  readonly name: string;
  readonly schema?: Schema | undefined;
}

interface Receivers {
  readonly sagas?: Readonly<Record<string, Receiver>> | undefined;
  readonly publishes?: readonly MessageType[] | undefined;
  readonly jobs?: Readonly<Record<string, { readonly on: MessageType }>> | undefined;
}

interface MessageType {
  readonly name: string;
  readonly payload: Schema;
}

/** Warns where a handler that passes its input on to a saga, event or job would have it transformed twice. */
export function repeatedTransformWarnings(
  api: Api,
  { sagas = {}, publishes = [], jobs = {} }: Receivers,
): string[] {
  const messages = [...publishes, ...Object.values(jobs).map(({ on }) => on)];
  const receivers = [
    ...Object.values(sagas),
    ...messages.map(({ name, payload }) => ({ name, schema: payload })),
  ];
  return api.bindings.flatMap((binding) => warningsOf(binding, receivers));
}

function warningsOf({ name, operation }: Binding, receivers: readonly Receiver[]): string[] {
  return receivers.flatMap((receiver) => {
    const [shared] = repeatedTransformsOf(receiver.schema, transformsOf(operation.input));
    if (shared === undefined) return [];

    const field = ['input', ...shared.path].join('.');
    return (
      `The schemas of ${name} and ${receiver.name} share the transform of ${field}. ` +
      `It can run twice on values from the handler's input: give ${receiver.name} a schema without it.`
    );
  });
}

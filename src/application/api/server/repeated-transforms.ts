import { type Schema, sharedTransformOf } from '../../../foundation/schema/index.ts';
import type { Api } from '../contract.ts';

interface NamedSchema {
  readonly name: string;
  readonly schema?: Schema | undefined;
}

interface Receivers {
  readonly sagas?: Readonly<Record<string, NamedSchema>> | undefined;
  readonly publishes?: readonly MessageType[] | undefined;
  readonly jobs?: Readonly<Record<string, { readonly on: MessageType }>> | undefined;
  readonly uses?: Readonly<Record<string, Api>> | undefined;
}

interface MessageType {
  readonly name: string;
  readonly payload: Schema;
}

/** Warns where a handler or a saga that passes on values of its input could have them transformed twice. */
export function repeatedTransformWarnings(
  api: Api,
  { sagas = {}, publishes = [], jobs = {}, uses = {} }: Receivers,
): string[] {
  const messages = [...publishes, ...Object.values(jobs).map(({ on }) => on)].map(({ name, payload }) => ({
    name,
    schema: payload,
  }));
  const calls = Object.values(uses).flatMap((used) => inputsOf(used, `${used.name}.`));
  const ownSagas = Object.values(sagas);

  // Operations are not compared with calls, because unrelated ones commonly share the schema of an id.
  return [
    ...inputsOf(api, '').flatMap((input) =>
      warningsOf(input, [...ownSagas, ...messages], "values copied from the handler's input"),
    ),
    ...ownSagas.flatMap((saga) =>
      warningsOf(saga, [...messages, ...calls], "values from the saga's input"),
    ),
  ];
}

const inputsOf = ({ bindings }: Api, prefix: string): NamedSchema[] =>
  bindings.map(({ name, operation }) => ({ name: prefix + name, schema: operation.input }));

function warningsOf(sender: NamedSchema, receivers: readonly NamedSchema[], values: string): string[] {
  return receivers.flatMap((receiver) => {
    const shared = sharedTransformOf(receiver.schema, sender.schema);
    if (shared === undefined) return [];

    const field = ['input', ...shared.path].join('.');
    return (
      `The schemas of ${sender.name} and ${receiver.name} share the transform of ${field}. ` +
      `It can run twice on ${values}: give ${receiver.name} a schema without it.`
    );
  });
}

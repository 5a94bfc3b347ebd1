import { type Schema, sharedTransformsOf, transformsOf } from '../../../foundation/schema/index.ts';
import type { TransactionDefinition } from '../../transactions/index.ts';
import { type Api, failureDataSchemaOf } from '../contract.ts';
import type { ServedBinding } from './failures.ts';

interface NamedSchema {
  readonly name: string;
  readonly schema?: Schema | undefined;
}

interface Receivers {
  readonly sagas?: Readonly<Record<string, TransactionDefinition>> | undefined;
  readonly publishes?: readonly MessageType[] | undefined;
  readonly jobs?: Readonly<Record<string, { readonly on: MessageType }>> | undefined;
  readonly uses?: Readonly<Record<string, Api>> | undefined;
}

interface MessageType {
  readonly name: string;
  readonly payload: Schema;
}

/** Returns the input schemas of a service's operations and sagas that have a transform. */
export function transformingInputsOf(api: Api, { sagas = {} }: Receivers): Schema[] {
  const inputs = [...inputsOf(api, ''), ...Object.values(sagas).flatMap(withDescendants)];
  const schemas = new Set(inputs.flatMap(({ schema }) => schema ?? []));
  return [...schemas].filter((schema) => transformsOf(schema).length > 0);
}

export function servedBindingsOf(api: Api): ServedBinding[] {
  const inputsOfApi = transformingInputsOf(api, {});
  return api.bindings.map((binding) => ({ ...binding, inputsOfApi }));
}

/** Warns where a handler or a saga that passes on its values could have them transformed twice. */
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
  const ofOperations = inputsOf(api, '').flatMap((input) => [
    ...warningsOf(input, ownSagas, { isRefused: true }),
    ...warningsOf(input, messages),
  ]);
  const ofSagas = ownSagas.flatMap(withDescendants).flatMap((saga) => {
    const receivers = [...messages, ...calls, ...childrenThatParse(saga)];
    return schemasOf(saga).flatMap((sender) => warningsOf(sender, receivers));
  });
  return [...new Set([...ofOperations, ...ofSagas, ...outputWarningsOf(api)])];
}

/** An output is refused only after its handler has written, so each shared transform is named once before. */
function outputWarningsOf(api: Api): string[] {
  const inputs = inputsOf(api, '').filter(({ schema }) => transformsOf(schema).length > 0);
  const warningsByTransform = new Map<unknown, string>();

  for (const output of inputs.length > 0 ? outputsOf(api) : []) {
    for (const input of inputs) {
      for (const { identity, path } of sharedTransformsOf(output.schema, input.schema)) {
        const field = path.join('.') || 'the value';
        const text =
          `The input of ${input.name} and ${output.name} share the transform of ${field}. ` +
          'A value that it would change again is refused after the handler has run: ' +
          'give the output a schema without the transform.';
        warningsByTransform.getOrInsert(identity, text);
      }
    }
  }
  return [...warningsByTransform.values()];
}

const outputsOf = ({ bindings }: Api): NamedSchema[] =>
  bindings.flatMap(({ name, operation }) => [
    { name: `the output of ${name}`, schema: operation.output ?? operation.stream },
    ...Object.keys(operation.errors ?? {}).map((reason) => ({
      name: `the error ${reason} of ${name}`,
      schema: failureDataSchemaOf(operation, reason),
    })),
  ]);

const inputsOf = ({ bindings }: Api, prefix: string): NamedSchema[] =>
  bindings.map(({ name, operation }) => ({ name: prefix + name, schema: operation.input }));

const withDescendants = (saga: TransactionDefinition): TransactionDefinition[] => [
  saga,
  ...saga.steps.flatMap(({ children }) => (children ? withDescendants(children.saga) : [])),
];

/** The schemas of a saga's input, of its steps' results and of its signals. */
const schemasOf = (saga: TransactionDefinition): NamedSchema[] => [
  saga,
  ...saga.steps.map(({ result, payload }) => ({ name: saga.name, schema: result ?? payload })),
];

/** A child that inherits its parent's input and schema is handed nothing new. */
function childrenThatParse(parent: TransactionDefinition): NamedSchema[] {
  return parent.steps.flatMap(({ children }) => {
    if (children === undefined) return [];

    const { saga, items, input } = children;
    const inheritsInput = items === undefined && input === undefined;
    const inheritsSchema = saga.schema?.['~standard'] === parent.schema?.['~standard'];
    return inheritsInput && inheritsSchema ? [] : saga;
  });
}

/** `isRefused` says that the very same function cannot run twice, because such a value is refused. */
function warningsOf(
  sender: NamedSchema,
  receivers: readonly NamedSchema[],
  { isRefused = false } = {},
): string[] {
  return receivers.flatMap((receiver) => {
    const [shared] = sharedTransformsOf(receiver.schema, sender.schema, isRefused);
    if (shared === undefined) return [];

    const field = ['input', ...shared.path].join('.');
    return (
      `The schemas of ${sender.name} and ${receiver.name} share the transform of ${field}. ` +
      `A value that is passed on may be refused, or transformed twice: define ${receiver.name} ` +
      'under a new name, with a schema without the transform. ' +
      'Keep the old one until its waiting work has finished.'
    );
  });
}

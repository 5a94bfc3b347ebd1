import type { Api, Binding, Operation } from '../../../application/api/index.ts';
import { jsonSchemaOf } from '../../../application/api/schemas/index.ts';
import { type AnyEventOptions, type EventType, planConsumers } from '../../../application/events/index.ts';
import { type AnyJobOptions, planQueues } from '../../../application/jobs/index.ts';
import type { ServiceDefinition } from '../../../application/service/index.ts';
import type { Action, TransactionDefinition } from '../../../application/transactions/index.ts';
import type { Schema } from '../../../foundation/schema/index.ts';
import { extractDeclaredMigrations } from './migrations.ts';
import type {
  DeclaredOperation,
  DeclaredSaga,
  DeclaredSagaStep,
  DeclaredSchema,
  DeclaredService,
  RecordByName,
} from './wire.ts';

/** `implement`, `withEvents` and `withJobs` leave their options on the definition. */
interface Definition extends ServiceDefinition, AnyEventOptions, AnyJobOptions {
  readonly api?: Api;
  readonly sagas?: RecordByName<TransactionDefinition>;
  actions?(context: unknown): RecordByName<Action>;
}

export async function extractServiceDeclarations(definition: Definition): Promise<DeclaredService> {
  const { name, api, database, publishes = [], sagas = {} } = definition;

  const operations = api?.bindings.map((binding) => [binding.name, describeOperation(api, binding)]);
  const consumers = planConsumers(name, { consumers: definition.consumers }).map((plan) => [
    plan.name,
    { source: plan.source, partitions: plan.partitions, events: describeEvents([...plan.types.values()]) },
  ]);
  const queues = planQueues(definition).map((plan) => [
    plan.name,
    {
      kind: plan.type ? 'job' : 'schedule',
      payload: describeSchema(plan.type?.payload, 'input'),
      result: describeSchema(plan.type?.result, 'output'),
    },
  ]);

  return {
    operations: Object.fromEntries(operations ?? []),
    publishes: describeEvents(publishes),
    consumers: Object.fromEntries(consumers),
    queues: Object.fromEntries(queues),
    sagas: Object.fromEntries(
      withChildren(Object.values(sagas)).map((saga) => [saga.name, describeSaga(saga)]),
    ),
    actions: describeActions(definition),
    migrations: await extractDeclaredMigrations(name, database),
  };
}

function describeSchema(schema: Schema | undefined, side: 'input' | 'output'): DeclaredSchema {
  try {
    return schema && (jsonSchemaOf(schema, side) ?? 'opaque');
  } catch {
    return 'opaque';
  }
}

const describeEvents = (types: readonly EventType[]): RecordByName<DeclaredSchema> =>
  Object.fromEntries(types.map(({ name, payload }) => [name, describeSchema(payload, 'input')]));

function describeOperation({ prefix = '' }: Api, binding: Binding): DeclaredOperation {
  const { method, path, isPublic, auth, hasBody, isRetryable, operation } = binding;
  const { form, upload } = operation;
  const errors = Object.entries(operation.errors ?? {}).map(([reason, declared]) => {
    const { status, data } = '~standard' in declared ? { status: undefined, data: declared } : declared;
    return [reason, { status, data: describeSchema(data, 'output') }];
  });

  return {
    route: `${method} ${isPublic ? prefix : ''}${path}`,
    isPublic,
    auth,
    callers: operation.callers,
    statuses: [operation.status ?? (responseOf(operation) === 'nothing' ? 204 : 200)].flat(),
    request: upload ? 'a file' : hasBody ? 'a JSON body' : 'the URL',
    response: responseOf(operation),
    acceptsForm: Boolean(form),
    bodyBytesMax: typeof form === 'object' ? form.bytesMax : upload?.bytesMax,
    uploadTypes: upload?.types,
    hasIdempotencyKey: operation.idempotencyKey !== undefined,
    isKeyedByHandler: operation.idempotent === 'keyed',
    isRetryable,
    accepts: {
      input: describeSchema(operation.input, 'input'),
      headers: describeSchema(operation.headers, 'input'),
      cookies: describeSchema(operation.cookies, 'input'),
    },
    returns: {
      output: describeSchema(operation.output ?? operation.stream, 'output'),
      responseHeaders: describeSchema(operation.responseHeaders, 'output'),
    },
    errors: Object.fromEntries(errors),
  };
}

function responseOf({ stream, download, output }: Operation): string {
  if (stream) return 'a stream';
  if (output) return 'JSON';
  return download ? 'a file' : 'nothing';
}

function withChildren(sagas: readonly TransactionDefinition[]): TransactionDefinition[] {
  const childrenOf = ({ steps }: TransactionDefinition) =>
    steps.flatMap(({ children }) => children?.saga ?? []);
  return sagas.flatMap((saga) => [saga, ...withChildren(childrenOf(saga))]);
}

type Step = TransactionDefinition['steps'][number];

/** Describes a saga by the output types of its schemas, because those are the values that it stores. */
function describeSaga({ schema, steps }: TransactionDefinition): DeclaredSaga {
  const described = steps.map((step) => [step.name, describeStep(step)]);
  return { input: describeSchema(schema, 'output'), steps: Object.fromEntries(described) };
}

function describeStep(step: Step): DeclaredSagaStep {
  const { name, service, action = name, children, result, payload, compensate } = step;
  return {
    kind: kindOf(step),
    value: describeSchema(result ?? payload, 'output'),
    hasCompensation: compensate !== undefined,
    target: service === undefined ? children?.saga.name : `${service}.${action}`,
    collectsFailures: children?.collectFailures === true,
  };
}

function kindOf({ kind, children }: Step): string {
  if (children === undefined) return kind;
  if (children.items !== undefined) return 'each';
  return children.until === undefined ? 'child' : 'repeat';
}

/** Stands for any object or function, and does nothing. */
const inert: unknown = new Proxy(() => {}, {
  get: (_, key) => (key === Symbol.toPrimitive ? () => '' : inert),
  apply: () => inert,
});

/**
 * A service's `actions` function usually only passes its context on, so a dummy context is enough to list the
 * actions.
 */
function describeActions(definition: Definition): DeclaredService['actions'] {
  try {
    const actions = Object.entries(definition.actions?.(inert) ?? {});
    return Object.fromEntries(actions.map(([name, { input }]) => [name, describeSchema(input, 'input')]));
  } catch {
    return undefined;
  }
}

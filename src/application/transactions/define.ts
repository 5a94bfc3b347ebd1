import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { DecodedOutput, Json, Schema } from '../../foundation/schema/index.ts';
import {
  checkOptions,
  HoldfastError,
  type KnownOptions,
  type TimeSpan,
} from '../../foundation/std/index.ts';
import type { AnyTables, Transaction } from '../../storage/database/index.ts';
import type { Abortable } from '../background/index.ts';
import type { ServiceContext } from '../service/index.ts';
import { checkTransactionSteps } from './check-steps.ts';
import {
  type ChildSagaOptions,
  type ChildSagaStepConfig,
  type ChildSagaStepKind,
  checkChildSagaStepConfig,
  type ForEachChildSagaOptions,
  type RepeatChildSagaOptions,
  type SettledChild,
} from './children/define.ts';
import type { Failure, TransactionStepKind } from './core/record.ts';

/** The context of every function of a step, in addition to its service's context. */
export interface StepContext<Input, Results> {
  readonly input: Input;
  /** The results of the earlier steps, by name. */
  readonly results: Results;
  readonly transactionId: string;
  /** The same in every attempt at this step and in its compensation: an idempotency key for other systems. */
  readonly stepKey: string;
}

export interface SagaStepOptions<Context> {
  /** The step is skipped if this returns false before it has begun. Use only `input` and `results`. */
  when?(context: Context): boolean;
  /** The name that the step had in an earlier release. It stays the name in the log and in `stepKey`. */
  readonly formerName?: string | undefined;
  /**
   * Once this step has begun the saga cannot be cancelled, and once it has succeeded it is never compensated.
   */
  readonly pivot?: boolean | undefined;
  /**
   * Before the pivot (the irreversible step), the saga is compensated after this many failed attempts. The
   * default is 10.
   */
  readonly attemptsMax?: number | undefined;
  /**
   * The delay after a failure doubles from `backoffMs` up to `backoffMsMax`. If either option is set, their
   * defaults are 1 s and 1 hour, as for a job. If neither is set, they are 100 ms and 5 s. Retry-After is
   * honoured.
   */
  readonly backoffMs?: number | undefined;
  readonly backoffMsMax?: number | undefined;
  /**
   * Timeout of one attempt: 30 s by default, and 2 s at a participant. A local step has the database's
   * timeouts.
   */
  readonly timeoutMs?: number | undefined;
}

export interface FunctionSagaStepOptions<Context, Result, Declared = undefined>
  extends SagaStepOptions<Context> {
  run(context: Context & Abortable): Result | Promise<Result>;
  /**
   * Declares that `run` never refuses after an earlier attempt has taken effect. Without it, a pivot that
   * refuses after an attempt with an unknown outcome is retried, and finally needs an operator.
   */
  readonly isRefusalConclusive?: boolean | undefined;
  /** Validates the result. With `withDates(schema)`, later steps get its dates as `Date` objects. */
  readonly result?: Declared;
  /** `result` is undefined if the outcome of `run` is unknown. `cause` says why the saga is compensated. */
  compensate?(context: Context & Abortable & Compensation<Stored<Result, Declared>>): unknown;
}

interface Compensation<Result> {
  readonly result: Result | undefined;
  readonly cause: Failure;
  /** The compensation's own idempotency key, for a system that would treat `stepKey` as a duplicate. */
  readonly compensationKey: string;
}

type Stored<Result, Declared> = Declared extends Schema ? DecodedOutput<Declared> : Json<Result>;
type Arriving<Value, IsDated> = Json<Value, IsDated extends true ? Date : never>;

export interface ParticipantCallOptions<Context> {
  readonly service: string;
  /** The name of the participant's action; by default that of the step. */
  readonly action?: string | undefined;
  /** Computes the action's input; by default it is the input of the transaction. */
  input?(context: Context): unknown;
  readonly timeoutMs?: number | undefined;
}

// biome-ignore lint/suspicious/noExplicitAny: the builder has checked each step against its own context
type Any = any;

export type StepDefinition = { readonly name: string; readonly kind: TransactionStepKind } & Partial<
  FunctionSagaStepOptions<Any, unknown, Schema | undefined> &
    ParticipantCallOptions<Any> & {
      readonly waitMs: Duration<Any>;
      readonly payload: StandardSchemaV1 | undefined;
      readonly children: ChildSagaStepConfig;
      /**
       * The name by which code refers to the step. It differs from `name` if the step was renamed with
       * `formerName`.
       */
      readonly currentName: string;
    }
>;

type Duration<Context> = TimeSpan | ((context: Context) => TimeSpan);

const stepOptions: KnownOptions<SagaStepOptions<never>> = {
  when: true,
  formerName: true,
  pivot: true,
  attemptsMax: true,
  backoffMs: true,
  backoffMsMax: true,
  timeoutMs: true,
};

const codeOptions: KnownOptions<FunctionSagaStepOptions<never, unknown>> = {
  run: true,
  compensate: true,
  result: true,
  isRefusalConclusive: true,
  ...stepOptions,
};

const participantOptions: KnownOptions<ParticipantCallOptions<never>> = {
  service: true,
  action: true,
  input: true,
  timeoutMs: true,
};

const remoteOptions = { ...participantOptions, ...stepOptions };

type GroupFunction<Input = never> = (input: Input) => string | number;

declare const types: unique symbol;

/** A saga or a two-phase commit. */
export interface TransactionDefinition<Input = Any, Results = Any, Signals = unknown, Seen = unknown> {
  readonly name: string;
  readonly kind: 'saga' | '2pc';
  readonly schema: StandardSchemaV1 | undefined;
  readonly steps: readonly StepDefinition[];
  readonly group?: GroupFunction | undefined;
  readonly [types]?: {
    readonly input: Input;
    readonly results: Results;
    readonly signals: Signals;
    readonly seen: Seen;
  };
}

type TxOf<Context> = Context extends { readonly tx: infer Tx }
  ? Tx
  : Transaction<Context extends ServiceContext<infer Tables> ? Tables : AnyTables>;
type Given<Input, Results, Context> = Omit<Context, 'tx'> & StepContext<Input, Results>;
type With<Results, Name extends string, Result> = Results & { readonly [Key in Name]: Result };

/**
 * A list of named steps. Each method returns a new saga with one more step. `Seen` is the input as steps get
 * it, and `Signals` has the payloads as they are sent.
 */
export class Saga<Input, Results, Context, Seen = Json<Input>, Signals = unknown>
  implements TransactionDefinition<Input, Results, Signals, Seen>
{
  readonly kind = 'saga';
  readonly name: string;
  readonly schema: StandardSchemaV1 | undefined;
  readonly steps: readonly StepDefinition[];
  readonly group: GroupFunction | undefined;
  declare readonly [types]?: {
    readonly input: Input;
    readonly results: Results;
    readonly signals: Signals;
    readonly seen: Seen;
  };

  constructor(
    name: string,
    schema: StandardSchemaV1 | undefined,
    steps: readonly StepDefinition[],
    group?: GroupFunction,
  ) {
    checkTransactionSteps(name, steps);
    this.name = name;
    this.schema = schema;
    this.steps = steps;
    this.group = group;
  }

  /** Declares the type of the context that the steps receive, such as `ServiceContext<Tables, Config>`. */
  using<Other>(): Saga<Input, Results, Other, Seen, Signals> {
    return this as Saga<Input, Results, Any, Seen, Signals>;
  }

  /**
   * Adds a step that runs arbitrary code. The step runs at least once, so it and its compensation must be
   * idempotent.
   */
  step<Name extends string, Result, Declared extends Schema | undefined = undefined>(
    name: Name,
    step: FunctionSagaStepOptions<Given<Seen, Results, Context>, Result, Declared>,
  ): Saga<Input, With<Results, Name, Stored<Result, Declared>>, Context, Seen, Signals> {
    this.#checkOptions(name, step, codeOptions);
    return this.#add({ ...step, name, kind: 'step' });
  }

  /**
   * Adds a step that is a transaction on this service's database. It commits together with the saga's
   * progress, so it takes effect exactly once.
   */
  local<Name extends string, Result, Declared extends Schema | undefined = undefined>(
    name: Name,
    step: FunctionSagaStepOptions<
      Given<Seen, Results, Context> & { readonly tx: TxOf<Context> },
      Result,
      Declared
    >,
  ): Saga<Input, With<Results, Name, Stored<Result, Declared>>, Context, Seen, Signals> {
    this.#checkOptions(name, step, codeOptions);
    return this.#add({ ...step, name, kind: 'local' });
  }

  /** Adds an action of a participant, which takes effect exactly once and has its own compensation. */
  remote<Name extends string>(
    name: Name,
    step: ParticipantCallOptions<Given<Seen, Results, Context>> &
      SagaStepOptions<Given<Seen, Results, Context>>,
  ): Saga<Input, With<Results, Name, unknown>, Context, Seen, Signals> {
    this.#checkOptions(name, step, remoteOptions);
    return this.#add({ ...step, name, kind: 'remote' });
  }

  /** Adds a durable timer, for milliseconds or a `Temporal.Duration`. */
  sleep(
    name: string,
    waitMs: Duration<Given<Seen, Results, Context>>,
    options: Pick<SagaStepOptions<never>, 'formerName'> = {},
  ): Saga<Input, Results, Context, Seen, Signals> {
    this.#checkOptions(name, options, { formerName: true });
    return this.#add({ name, kind: 'sleep', waitMs, formerName: options.formerName });
  }

  /** Waits for the signal of this name. The result is its payload, or undefined after the timeout. */
  waitFor<Name extends string, Payload = unknown, IsDated = unknown>(
    name: Name,
    options: {
      readonly formerName?: string;
      readonly timeoutMs?: Duration<Given<Seen, Results, Context>>;
      readonly payload?: StandardSchemaV1<unknown, Payload> & { readonly keepsDates?: IsDated };
    } = {},
  ): Saga<
    Input,
    With<Results, Name, Arriving<Payload, IsDated> | undefined>,
    Context,
    Seen,
    With<Signals, Name, Payload>
  > {
    const { timeoutMs = Number.POSITIVE_INFINITY, payload, formerName } = options;
    this.#checkOptions(name, options, { timeoutMs: true, payload: true, formerName: true });
    return this.#add({ name, kind: 'signal', waitMs: timeoutMs, payload, formerName });
  }

  /** Runs a saga for each item. The result lists the children's results, in the order of the items. */
  each<Name extends string, ChildInput, ChildResults, Collects extends boolean = false>(
    name: Name,
    options: ForEachChildSagaOptions<Given<Seen, Results, Context>, ChildInput, ChildResults, Collects>,
  ): Saga<
    Input,
    With<Results, Name, readonly (Collects extends true ? SettledChild<ChildResults> : ChildResults)[]>,
    Context,
    Seen,
    Signals
  > {
    return this.#addChildren(name, 'each', options);
  }

  /** Runs a saga repeatedly, until a condition holds. The result is that of the last iteration. */
  repeat<Name extends string, ChildInput, ChildResults>(
    name: Name,
    options: RepeatChildSagaOptions<Given<Seen, Results, Context>, ChildInput, ChildResults>,
  ): Saga<Input, With<Results, Name, ChildResults>, Context, Seen, Signals> {
    return this.#addChildren(name, 'repeat', options);
  }

  /** Runs another saga. The result has the results of its steps, by name. */
  child<Name extends string, ChildInput, ChildResults>(
    name: Name,
    options: ChildSagaOptions<Given<Seen, Results, Context>, ChildInput, ChildResults>,
  ): Saga<Input, With<Results, Name, ChildResults>, Context, Seen, Signals> {
    return this.#addChildren(name, 'child', options);
  }

  #addChildren(
    name: string,
    method: ChildSagaStepKind,
    options: SagaStepOptions<Any>,
  ): Saga<Input, Any, Context, Seen, Any> {
    const children = options as ChildSagaStepConfig;
    checkChildSagaStepConfig(`The step ${name} of ${this.name}`, method, children);

    const { when, formerName } = options;
    return this.#add({ name, kind: 'children', children, formerName, ...(when && { when }) });
  }

  #checkOptions<Options>(step: string, given: Options, known: NoInfer<KnownOptions<Options>>): void {
    checkOptions(`The step ${step} of ${this.name}`, given, known);
  }

  #add(step: StepDefinition): Saga<Input, Any, Context, Seen, Any> {
    const { name, formerName } = step;
    const stored = formerName === undefined ? step : { ...step, name: formerName, currentName: name };
    return new Saga(this.name, this.schema, [...this.steps, stored], this.group);
  }
}

/**
 * Starts the definition of a saga. `schema` is any Standard Schema, and validates the input. `group` names
 * the tenant of an input, by which sagas are listed.
 *
 * @example
 * const trip = defineSaga('trip', z.object({ id: z.string() }))
 *   .step('hotel', { run: ({ stepKey }) => book(stepKey), compensate: ({ stepKey }) => cancel(stepKey) })
 *   .step('flight', { run: ({ stepKey }) => fly(stepKey) });
 */
export function defineSaga<Input = unknown, IsDated = unknown>(
  name: string,
  schema?: StandardSchemaV1<unknown, Input> & { readonly keepsDates?: IsDated },
  options: { readonly group?: GroupFunction<Arriving<Input, IsDated>> | undefined } = {},
): Saga<Input, Record<never, never>, ServiceContext, Arriving<Input, IsDated>> {
  checkOptions(`The saga ${name}`, options, { group: true } satisfies KnownOptions<typeof options>);
  const { group } = options;
  if (group !== undefined && typeof group !== 'function')
    throw new HoldfastError('invalid_argument', `The group of ${name} must be a function of its input.`);

  return new Saga(name, schema, [], group);
}

/**
 * Defines a two-phase commit. The participants are prepared in order, and the first refusal aborts it.
 *
 * @example
 * const deletion = defineTwoPhaseCommit('delete-user', { participants: ['users', 'notes'] });
 */
export function defineTwoPhaseCommit<Input = unknown, IsDated = unknown>(
  name: string,
  options: {
    readonly input?: StandardSchemaV1<unknown, Input> & { readonly keepsDates?: IsDated };
    /**
     * Each entry is a `ParticipantCallOptions`, or the name of a service whose action has the transaction's
     * name.
     */
    readonly participants: readonly (
      | string
      | ParticipantCallOptions<{ readonly input: Arriving<Input, IsDated> }>
    )[];
  },
): TransactionDefinition<Input, Record<never, never>, unknown, Arriving<Input, IsDated>> {
  checkOptions(`The transaction ${name}`, options, {
    input: true,
    participants: participantOptions,
  } satisfies Record<keyof typeof options, unknown>);

  const steps = options.participants.map((each): StepDefinition => {
    const call = typeof each === 'string' ? { service: each } : each;
    return { action: name, ...call, name: call.service, kind: 'participant' };
  });
  checkTransactionSteps(name, steps);
  return { name, kind: '2pc', schema: options.input, steps };
}

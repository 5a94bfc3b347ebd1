/** The steps that run other sagas: `each`, `repeat` and `child`. */
import { checkOptions, type KnownOptions } from '../../../foundation/std/index.ts';
import { checkWholeNumber, throwInvalidDefinition } from '../../background/index.ts';
import type { Failure } from '../core/record.ts';
import type { SagaStepOptions, TransactionDefinition } from '../define.ts';
import { limits } from '../limits.ts';

type Awaitable<Value> = Value | Promise<Value>;

interface ChildrenOptions<Context, Input, Results>
  extends Pick<SagaStepOptions<Context>, 'when' | 'formerName'> {
  readonly saga: TransactionDefinition<Input, Results>;
}

export interface ForEachChildSagaOptions<Context, Input, Results, Collects>
  extends ChildrenOptions<Context, Input, Results> {
  /**
   * Returns the input of each child saga. It may be called repeatedly until the children are stored, but
   * never afterwards.
   */
  items(context: Context): Awaitable<readonly NoInfer<Input>[]>;
  /** The maximum number of child sagas that run at the same time, across all instances. The default is 10. */
  readonly concurrency?: number | undefined;
  /**
   * If true, only the child saga that fails is compensated, and its siblings continue. Each result is then a
   * `SettledChild`.
   */
  readonly collectFailures?: Collects | undefined;
}

interface Round<Last> {
  /** The results of the latest child. */
  readonly last: Last;
  /** How many child sagas have run in this loop. */
  readonly round: number;
}

export interface RepeatChildSagaOptions<Context, Input, Results>
  extends ChildrenOptions<Context, Input, Results> {
  /** The input of the next child; by default that of the parent. */
  input?(context: Context & Round<NoInfer<Results> | undefined>): Awaitable<NoInfer<Input>>;
  /** Ends the loop. It is evaluated after each child. */
  until(context: Context & Round<NoInfer<Results>>): Awaitable<boolean>;
}

export interface ChildSagaOptions<Context, Input, Results>
  extends ChildrenOptions<Context, Input, Results> {
  /** The input of the child; by default that of the parent. */
  input?(context: Context): Awaitable<NoInfer<Input>>;
}

/** The result of one child with `collectFailures`, in the form of `Promise.allSettled`. */
export type SettledChild<Results> =
  | { readonly status: 'fulfilled'; readonly value: Results }
  | { readonly status: 'rejected'; readonly reason: Failure };

/**
 * The options of an `each`, `repeat` or `child` step, without their type parameters. `child` is a loop with
 * one iteration.
 */
export interface ChildSagaStepConfig {
  readonly saga: TransactionDefinition;
  readonly items?: (context: object) => unknown;
  readonly input?: (context: object) => unknown;
  readonly until?: (context: object) => unknown;
  readonly concurrency?: number | undefined;
  readonly collectFailures?: boolean | undefined;
}

const sharedOptions: KnownOptions<ChildrenOptions<never, never, never>> = {
  saga: true,
  when: true,
  formerName: true,
};

const optionsByMethod = {
  each: { ...sharedOptions, items: true, concurrency: true, collectFailures: true },
  repeat: { ...sharedOptions, input: true, until: true },
  child: { ...sharedOptions, input: true },
} as const;

export type ChildSagaStepKind = keyof typeof optionsByMethod;

/** Validates the options of a step that runs child sagas. Throws `invalid_argument` if they are invalid. */
export function checkChildSagaStepConfig(
  subject: string,
  method: ChildSagaStepKind,
  plan: ChildSagaStepConfig,
): void {
  checkOptions(subject, plan, optionsByMethod[method]);
  if (plan?.saga?.kind !== 'saga') throwInvalidDefinition(`${subject} needs a saga from defineSaga.`);

  const required = {
    items: method === 'each',
    until: method === 'repeat',
    input: plan.input !== undefined,
  };
  for (const option of ['items', 'until', 'input'] as const) {
    const isMissing = required[option] && typeof plan[option] !== 'function';
    if (isMissing) throwInvalidDefinition(`${subject} needs a function for ${option}.`);
  }

  checkWholeNumber(`${subject}: concurrency`, plan.concurrency ?? 1, limits.childConcurrencyMax);
  if (depthOf(plan.saga) >= limits.nestingMax) {
    throwInvalidDefinition(
      `${subject} nests sagas more than ${limits.nestingMax} deep: merge some of the levels.`,
    );
  }
}

export const childSagasOf = ({ steps }: TransactionDefinition): TransactionDefinition[] =>
  steps.flatMap(({ children }) => children?.saga ?? []);

const depthOf = (saga: TransactionDefinition): number =>
  1 + Math.max(0, ...childSagasOf(saga).map(depthOf));

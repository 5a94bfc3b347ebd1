import { isSchema, type OutputOf, type Schema } from '../../foundation/schema/index.ts';
import { checkOptions, type KnownOptions, type TimeSpan } from '../../foundation/std/index.ts';
import { checkWholeNumber, millisecondsOf } from '../background/index.ts';
import { refuse } from './errors.ts';
import { limits } from './limits.ts';

export interface JobType<
  Name extends string = string,
  Payload extends Schema = Schema,
  Result extends Schema | undefined = Schema | undefined,
> {
  readonly name: Name;
  readonly payload: Payload;
  readonly group: ((payload: never) => string | number) | undefined;
  readonly formerName?: string | undefined;
  readonly result?: Result | undefined;
  /** How long the outcome of a job is kept. Without it, none is. */
  readonly keepMs?: number | undefined;
}

/** The name under which a job type is stored in the database. A renamed type keeps its former name there. */
export const storedJobNameOf = ({ name, formerName }: JobType): string => formerName ?? name;

interface Attempted {
  /** Unique, and the same at every attempt: use it as the idempotency key of other effects. */
  readonly id: string;
  readonly name: string;
  /** 1, plus the number of failed attempts. */
  readonly attempt: number;
}

/** A job as its handler receives it. */
export interface Job<Type = JobType> extends Attempted {
  readonly payload: Type extends JobType<string, infer Payload> ? OutputOf<Payload> : never;
  readonly key: string | undefined;
  readonly enqueuedAtMs: number;
  /** For a run of a schedule that the application has set: its due time. */
  readonly dueAtMs?: number | undefined;
}

/** One due time of a schedule. */
export interface ScheduledRun extends Attempted {
  readonly dueAtMs: number;
}

export function checkJobName(name: string): void {
  if (typeof name !== 'string' || !/^\w[\w.-]{0,99}$/.test(name))
    refuse(`The name of a job or a schedule must be letters, digits, dots and dashes, not "${name}".`);
}

/**
 * Declares a job. `group` names the tenant of a payload: groups take turns, and each can be limited with
 * `groupConcurrency`. `formerName` is its name in an earlier release, under which its jobs stay stored.
 * With `keepMs`, `findJob` knows for that long how a job has ended, and the `result` that it returned.
 * Throws `invalid_argument` for a bad argument.
 *
 * @example
 * const Remind = defineJob('remind', z.object({ id: z.int() }));
 * await tx.enqueue(Remind, { id: 7 }, { delayMs: 60_000 });
 */
export function defineJob<
  const Name extends string,
  Payload extends Schema,
  Result extends Schema | undefined = undefined,
>(
  name: Name,
  payload: Payload,
  options: {
    readonly group?: (payload: OutputOf<Payload>) => string | number;
    readonly formerName?: string | undefined;
    readonly result?: Result;
    readonly keepMs?: TimeSpan | undefined;
  } = {},
): JobType<Name, Payload, Result> {
  const known: KnownOptions<typeof options> = { group: true, formerName: true, result: true, keepMs: true };
  checkOptions(name, options, known);
  const { group, formerName, result, keepMs } = options;
  checkJobName(name);
  checkJobName(formerName ?? name);

  const hasInvalidGroup = group !== undefined && typeof group !== 'function';
  if (!isSchema(payload) || hasInvalidGroup)
    refuse(`${name} needs a Standard Schema for its payload, and optionally a function for its group.`);

  if (result !== undefined && (!isSchema(result) || keepMs === undefined))
    refuse(`The result of ${name} needs a Standard Schema, and keepMs for how long it is kept.`);

  return {
    name,
    payload,
    group,
    ...(formerName !== undefined && { formerName }),
    ...(result !== undefined && { result }),
    ...(keepMs !== undefined && { keepMs: keepMsOf(`keepMs of ${name}`, keepMs) }),
  };
}

const keepMsOf = (what: string, span: TimeSpan): number =>
  checkWholeNumber(what, millisecondsOf(what, span), limits.keepMsMax);

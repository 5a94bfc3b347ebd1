import { checkOptions, type KnownOptions } from '../../foundation/std/index.ts';
import type { AnyTables, Transaction } from '../../storage/database/index.ts';
import {
  type Abortable,
  type BackoffPolicy,
  checkHandlerOptions,
  checkWholeNumber,
  throwInvalidDefinition,
  withTransactionHint,
} from '../background/index.ts';
import type { EventType, Received } from './event.ts';
import { limits } from './limits.ts';

/** A consumer has either `handle` or `effect`. */
export interface Consumer<On, Context, Tables = AnyTables> {
  /**
   * One event type, or several types from the same service. Events with the same key stay in order across
   * those types.
   */
  readonly on: On;
  /**
   * The name that the consumer had in an earlier release. Its position stays stored under that name. A new
   * consumer gives its own name, to say that it replaces none that is gone.
   */
  readonly formerName?: string | undefined;
  /** Runs in a transaction that also moves the consumer's position, so its writes happen exactly once. */
  readonly handle?: (
    event: Received<On>,
    context: Context & Abortable & { readonly tx: Transaction<Tables> },
  ) => unknown;
  /**
   * Lets several quick calls of `handle` run in one transaction, which saves commits. Each then sees the
   * settings, role and locks of those before it. The default is false on PostgreSQL, and true on SQLite.
   */
  readonly shareTransaction?: boolean | undefined;
  /** Runs outside a transaction, at least once. It is for calls to other systems. */
  readonly effect?: (event: Received<On>, context: Context & Abortable) => unknown;
  /** Keys are spread over this many partitions, which the instances share. 1 by default; it cannot change. */
  readonly partitions?: number | undefined;
  /** Failed attempts after which an event becomes a dead letter. The default is 10. */
  readonly attemptsMax?: number | undefined;
  /** The pause before the second attempt. It doubles up to 5 minutes. The default is 500. */
  readonly backoffMs?: number | undefined;
  /** An attempt that takes longer has failed. The default is 30,000. */
  readonly timeoutMs?: number | undefined;
}

export interface EventOptions<Ons, Context, Tables = AnyTables> {
  /** The events that `tx.publish` accepts. */
  readonly publishes?: readonly EventType[] | undefined;
  /**
   * How long an event is kept for new consumers. An event that a known consumer has not read is kept longer.
   * The default is 7 days.
   */
  readonly eventRetentionMs?: number | undefined;
  /** Each consumer's position is stored under its name. To rename one, give it a `formerName`. */
  readonly consumers?: { readonly [Name in keyof Ons]: Consumer<Ons[Name], Context, Tables> } | undefined;
}

/** @internal */
export type AnyEventOptions = EventOptions<Record<string, EventType | readonly EventType[]>, never>;

/** A consumer with its defaults filled in. */
export interface ResolvedConsumerConfig {
  /** The name stored in the database: `formerName` if the consumer was renamed. */
  readonly name: string;
  /** The key in `consumers`. */
  readonly currentName: string;
  /** Whether its `formerName` is its own name. */
  readonly isDeclaredNew: boolean;
  readonly source: string;
  readonly types: ReadonlyMap<string, EventType>;
  readonly isTransactional: boolean;
  readonly run: (event: Received<EventType>, context: object) => unknown;
  readonly partitions: number;
  readonly attemptsMax: number;
  readonly backoff: BackoffPolicy;
  readonly timeoutMs: number;
  readonly shareTransaction: boolean | undefined;
}

/** @internal */
export const usesEvents = ({ publishes, consumers }: AnyEventOptions): boolean =>
  publishes !== undefined || consumers !== undefined;

/** @internal Checks the options of `service`, and throws `invalid_argument` for a mistake. */
export function planConsumers(service: string, options: AnyEventOptions): ResolvedConsumerConfig[] {
  const { publishes = [], consumers = {}, eventRetentionMs = limits.retentionMs } = options;
  const foreign = publishes.find(({ source }) => source !== service);
  if (foreign !== undefined) {
    throwInvalidDefinition(
      `${service} cannot publish ${foreign.name}: its name must start with "${service}.".`,
    );
  }
  checkWholeNumber('eventRetentionMs', eventRetentionMs, Number.MAX_SAFE_INTEGER);

  const plans = Object.entries(consumers).map(([name, consumer]) => planConsumer(name, consumer));
  for (const [name, sharing] of Map.groupBy(plans, (plan) => plan.name)) {
    if (sharing.length === 1) continue;
    const names = sharing.map(({ currentName }) => currentName).join(' and ');
    throwInvalidDefinition(
      `The consumers ${names} would share the position of ${name}: only one can keep it.`,
    );
  }
  return plans;
}

const consumerOptions: KnownOptions<Consumer<never, never>> = {
  on: true,
  formerName: true,
  handle: true,
  effect: true,
  shareTransaction: true,
  partitions: true,
  attemptsMax: true,
  backoffMs: true,
  timeoutMs: true,
};

function planConsumer(
  name: string,
  consumer: Consumer<EventType | readonly EventType[], never>,
): ResolvedConsumerConfig {
  const subject = `The consumer ${name}`;
  checkOptions(subject, consumer, consumerOptions);

  const { formerName = name } = consumer;
  for (const each of [name, formerName]) {
    if (typeof each !== 'string' || !/^[\w-]{1,63}$/.test(each))
      throwInvalidDefinition(`A consumer's name must be letters, digits and dashes, not "${each}".`);
  }

  const types = [consumer.on].flat();
  const source = types[0]?.source;
  if (source === undefined || types.some((type) => type?.source !== source)) {
    throwInvalidDefinition(
      `${subject} needs "on" with events of one service: add a consumer for each other one.`,
    );
  }
  checkHandlerOptions(subject, consumer);

  const {
    handle,
    effect,
    shareTransaction,
    partitions = 1,
    attemptsMax = limits.attemptsMax,
    backoffMs = limits.backoffMs,
    timeoutMs = limits.timeoutMs,
  } = consumer;
  return {
    name: formerName,
    currentName: name,
    isDeclaredNew: consumer.formerName === name,
    source,
    types: new Map(types.map((type) => [type.name, type])),
    isTransactional: handle !== undefined,
    shareTransaction,
    run: (handle ?? withTransactionHint(effect)) as ResolvedConsumerConfig['run'],
    partitions: checkWholeNumber(`partitions of ${name}`, partitions, limits.partitionsMax),
    attemptsMax: checkWholeNumber(`attemptsMax of ${name}`, attemptsMax, 1_000_000),
    backoff: {
      backoffMs: checkWholeNumber(`backoffMs of ${name}`, backoffMs, limits.backoffMsMax),
      backoffMsMax: limits.backoffMsMax,
      jitter: limits.jitter,
    },
    timeoutMs: checkWholeNumber(`timeoutMs of ${name}`, timeoutMs, 3_600_000),
  };
}

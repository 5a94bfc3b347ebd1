import { eventsPath } from '../../foundation/std/index.ts';

export { eventsPath };

/** A consumer posts an `EventFeedRequest` here, and the producer responds with an `EventFeedPage`. */
export const eventFeedPath = `${eventsPath}/v1/feed`;

/**
 * `<position>:<stamp>`, which identifies the history of a log up to that position. The stamp is the time at
 * which the event got its position. A restore or a failover can give the position to another event, but that
 * event has a later stamp. The mark is empty for a log without stamps.
 */
type Mark = string;

export interface EventFeedRequest {
  /** `<service>/<consumer>` */
  readonly consumer: string;
  readonly names: readonly string[];
  readonly part: number;
  readonly parts: number;
  /** The name of the log in which `after` is a position. It is empty in the first request. */
  readonly stream: string;
  readonly after: number;
  /** The `mark` of the page that `after` came from. It lets the producer detect that it has lost events. */
  readonly mark?: Mark | undefined;
  /**
   * The position up to which the consumer has committed. It equals `after` unless the consumer reads ahead.
   */
  readonly committed?: number | undefined;
  readonly waitMs: number;
}

export interface EventFeedPage {
  /** A random name of the producer's log. It changes when the producer's database is created anew. */
  readonly stream: string;
  readonly events: readonly StoredEvent[];
  /** The position to continue from. The page contains all of this partition's events up to it. */
  readonly next: number;
  /**
   * How many positions after the consumer's cursor were deleted unread. It is 0 unless an operator removed
   * the consumer from the producer.
   */
  readonly missed: number;
  readonly mark?: Mark | undefined;
  /**
   * How many positions the consumer has read that the log has since lost. The page starts at the first lost
   * position.
   */
  readonly lost?: number | undefined;
}

/**
 * An event in a page of the producer's response. Consumers store failed events for retry in the same format.
 */
export interface StoredEvent {
  readonly id: string;
  readonly position: number;
  readonly name: string;
  readonly key: string;
  /** JSON text. */
  readonly payload: string;
  readonly trace: string | null;
  readonly created: number;
}

export interface EventsStatus {
  /** Absent if the service publishes nothing. */
  readonly log?: EventLogStatus | undefined;
  readonly consumers: readonly ConsumerStatus[];
}

export interface EventLogStatus {
  readonly names: readonly string[];
  /** The position of the newest event. */
  readonly head: number;
  readonly retained: number;
  /** Set while committed events are still waiting for a position after `head`. */
  readonly isNumbering?: true | undefined;
  /** `lag` counts the events after the consumer's position, and `lagMs` is the age of the first of them. */
  readonly subscribers: readonly {
    readonly consumer: string;
    readonly lag: number;
    readonly lagMs: number;
  }[];
}

export interface ConsumerStatus {
  readonly name: string;
  readonly source: string;
  /** The position of the consumer's slowest partition. */
  readonly position: number;
  /**
   * How many events the consumer has read that a restore or a failover has since removed from the producer.
   */
  readonly lost?: number | undefined;
  readonly retrying: number;
  /** The number of events that are blocked behind a failed event with the same key. */
  readonly waiting: number;
  readonly dead: number;
  readonly deadLetters: readonly DeadLetter[];
}

export interface DeadLetter {
  readonly id: number;
  readonly name: string;
  readonly key: string;
  readonly payload: string;
  readonly attempts: number;
  readonly error: string;
}

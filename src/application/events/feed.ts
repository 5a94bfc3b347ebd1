import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { decodePayload, describeFieldProblems } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { RequestOptions } from '../../network/calls/index.ts';
import type { ServiceContext } from '../service/index.ts';
import type { EventType, Received } from './event.ts';
import { limits } from './limits.ts';
import {
  type EventFeedPage,
  type EventFeedRequest,
  type EventsStatus,
  eventFeedPath,
  eventsPath,
} from './wire.ts';

/** A position in a producer's events. The beginning is `{ stream: '', position: 0 }`. */
export interface FeedCursor {
  /** Identifies the producer's log. It changes when the producer's database is created anew. */
  readonly stream: string;
  readonly position: number;
  /**
   * Identifies the history of the producer's log up to `position`. Store it with the position: it tells a
   * producer that has lost events where to continue.
   */
  readonly mark?: string | undefined;
}

export interface FeedPage<Types> {
  readonly events: readonly Received<Types>[];
  /** Where the next read continues. */
  readonly cursor: FeedCursor;
  /**
   * The number of events that were deleted before this consumer read them, because an operator removed the
   * consumer from the producer.
   */
  readonly missed: number;
  /** Events that were read earlier, and that a restore or a failover has removed from the producer. */
  readonly lost: number;
}

/** Both methods reject with a HoldfastError if the producer cannot be reached. */
export interface EventFeed<Types = readonly EventType[]> {
  /** Returns a position at or after every event that was committed before this call. */
  head(signal?: AbortSignal): Promise<number>;
  /**
   * Returns the next events without waiting for new ones. The producer retains every event after `committed`.
   */
  read(
    after: FeedCursor,
    options: { readonly committed: FeedCursor; readonly signal?: AbortSignal | undefined },
  ): Promise<FeedPage<Types>>;
}

/**
 * Reads the events of one service for a consumer that stores its own cursor, such as one that loads batches
 * into another kind of database.
 */
export function openFeed<const Types extends readonly EventType[]>(
  consumer: string,
  on: Types,
  { name, calls, env }: Pick<ServiceContext, 'name' | 'calls' | 'env'>,
): EventFeed<Types> {
  const source = on[0]?.source;
  if (source === undefined || on.some((type) => type.source !== source))
    throw new HoldfastError('invalid_argument', `The feed ${consumer} needs events of one service.`);

  const types = new Map(on.map((type) => [type.name, type.payload]));
  const headers = keyHeaders(env.clusterKey);
  const timeoutMs = limits.waitMs + limits.responseGraceMs;

  const send = async (request: RequestOptions): Promise<unknown> => {
    const terms = { headers, timeoutMs, attemptTimeoutMs: timeoutMs, idempotent: true };
    const response = await calls.request(source, { ...terms, ...request });
    if (response.status === 200) return response.json();
    throw new HoldfastError('unavailable', `${source} responded with status ${response.status}.`);
  };

  return {
    async head(signal) {
      for (;;) {
        const { log } = (await send({ path: eventsPath, signal })) as EventsStatus;
        if (log === undefined) throw new HoldfastError('not_found', `${source} publishes no events.`);
        if (log.isNumbering !== true) return log.head;
      }
    },
    async read({ stream, position, mark }, { committed, signal }) {
      const json: EventFeedRequest = {
        ...{ consumer: `${name}/${consumer}`, names: [...types.keys()], part: 0, parts: 1, waitMs: 0 },
        ...{
          stream,
          mark,
          after: position,
          committed: committed.stream === stream ? committed.position : 0,
        },
      };
      const page = (await send({ method: 'POST', path: eventFeedPath, json, signal })) as EventFeedPage;
      const events: unknown[] = [];
      for (const { id, name, key, payload, created } of page.events) {
        const result = await decodePayload(types.get(name) as EventType['payload'], payload);
        if (result.problems !== undefined) {
          const text = `${name} ${id} does not match its schema: ${describeFieldProblems(result.problems)}`;
          throw new HoldfastError('failed_precondition', text);
        }
        events.push({ id, name, key, payload: result.value, publishedAtMs: created });
      }
      const cursor = { stream: page.stream, position: page.next, mark: page.mark };
      return { events: events as Received<Types>[], cursor, missed: page.missed, lost: page.lost ?? 0 };
    },
  };
}

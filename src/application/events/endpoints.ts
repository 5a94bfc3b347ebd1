import { HoldfastError } from '../../foundation/std/index.ts';
import { operatorIdentity } from '../../foundation/tls/index.ts';
import {
  callerOf,
  checkClaim,
  type Endpoint,
  type EndpointRequest,
  everyService,
  internalEndpoint,
  type ServiceContext,
} from '../service/index.ts';
import { resolveDeadLetters } from './consumer/dead-letters.ts';
import { limits } from './limits.ts';
import type { EventProducer } from './producer/producer.ts';
import { type EventFeedRequest, type EventsStatus, eventFeedPath, eventsPath } from './wire.ts';

/** It is returned and not thrown, because a pull that meets an ordinary stop is no error for the log. */
const stoppingResponse = {
  status: 503,
  body: { error: { code: 'unavailable', message: 'The instance is stopping.' } },
};

interface Parts {
  readonly service: string;
  readonly producer: EventProducer | undefined;
  status(): Promise<EventsStatus>;
}

/**
 * Creates the endpoints that consumers pull events from, and those that `holdfast events` and the console
 * use.
 */
export function eventEndpoints({ service, producer, status }: Parts, context: ServiceContext): Endpoint[] {
  const publishing = (): EventProducer => {
    if (producer !== undefined) return producer;
    throw new HoldfastError('not_found', `${service} publishes no events.`);
  };
  const resolve = (action: 'retry' | 'skip') =>
    internal('POST', `${eventsPath}/${action}`, async ({ id }) => {
      if (id !== 'all' && !isWhole(id)) throw malformed('{"id":7} or {"id":"all"}');
      const count = await resolveDeadLetters(service, action, id, context);
      context.log.info(`${action} dead letters`, { id, count });
      return { count };
    });
  const readers = { names: context.allowed?.events ?? everyService, option: 'allow.events' };
  // Other services get no consumer status, because dead letters contain the events of third services.
  const statusFor = async (request: EndpointRequest): Promise<EventsStatus> => ({
    ...(await status()),
    ...(![undefined, service, operatorIdentity].includes(callerOf(request)) && { consumers: [] }),
  });
  const pullFor = (request: EndpointRequest): Promise<unknown> => {
    const pull = pullIn(Object(request.body));
    // The caller must be the consumer that it claims to be, because a pull advances the position up to which
    // events may be deleted.
    checkClaim(request, pull.consumer.split('/')[0] ?? '');
    return publishing().pull(pull);
  };
  const feed = internalEndpoint('POST', eventFeedPath, pullFor, readers);
  return [
    internalEndpoint('GET', eventsPath, statusFor, readers),
    { ...feed, handle: async (request) => (producer?.isClosed ? stoppingResponse : feed.handle(request)) },
    resolve('retry'),
    resolve('skip'),
    internal('POST', `${eventsPath}/forget`, async ({ id }) => {
      if (typeof id !== 'string') throw malformed('{"id":"mail/receipts"}');
      if (await publishing().readers.forget(id)) return { count: 1 };
      throw new HoldfastError('not_found', `${service} has no consumer ${id}.`);
    }),
  ];
}

function internal(
  method: string,
  path: string,
  handle: (body: Record<string, unknown>) => Promise<unknown>,
): Endpoint {
  return internalEndpoint(method, path, ({ body }) => handle(Object(body)));
}

function pullIn(body: Record<string, unknown>): EventFeedRequest {
  const { consumer, names, part, parts, stream, after, committed = after, waitMs, mark = '' } = body;
  const isCursor =
    typeof stream === 'string' && typeof mark === 'string' && /^(\d{1,15}:\d{1,16})?$/.test(mark);
  const isName = (name: unknown): boolean => typeof name === 'string' && /^[\w./-]{1,200}$/.test(name);
  const areNames = Array.isArray(names) && names.length > 0 && [consumer, ...names].every(isName);
  const isPartition = isWhole(part) && isWhole(parts) && part < parts && parts <= limits.partitionsMax;
  const areWholeNumbers = [after, committed, waitMs].every(isWhole);
  if (areNames && isPartition && isCursor && areWholeNumbers) {
    return body as unknown as EventFeedRequest;
  }
  throw malformed('{"consumer","names","part","parts","stream","after","waitMs"}');
}

const isWhole = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;

const malformed = (form: string): HoldfastError =>
  new HoldfastError('invalid_argument', `The body must be like ${form}.`);

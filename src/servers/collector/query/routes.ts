import type { FastifyInstance, FastifyRequest, onRequestHookHandler } from 'fastify';
import type { Clock } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { busy } from '../errors.ts';
import { limits } from '../limits.ts';
import { levels } from '../records.ts';
import type { TailStreams } from '../tail/streams.ts';
import type { Thread } from '../thread.ts';
import { type LogFilter, logTest } from './log-filter.ts';
import type { LogPlace } from './logs.ts';
import { invalid, QueryString, stepOf } from './query-string.ts';
import { combines } from './series-query.ts';
import type { Queries, QueryName, QueryNotice, QueryRequest } from './thread.ts';

export interface QueryOptions {
  readonly reader: Thread<QueryRequest, QueryNotice>;
  readonly tails: TailStreams;
  readonly clock: Clock;
  readonly requireKey: onRequestHookHandler;
}

const range = ['from', 'to'];
const who = ['service', 'instance'];
const logFilter = [...who, 'text', 'trace', 'field', 'level'];

/** Registers the query API that the console uses. docs/reference/collector.md describes it. */
export function addQueries(app: FastifyInstance, options: QueryOptions): void {
  const { reader, clock, requireKey } = options;
  const context: QueryContext = {
    internal: { onRequest: requireKey },
    read: (request, known) => new QueryString(request.query, known, clock.wallMs()),
    ask(name, query) {
      if (reader.waiting >= limits.queriesWaitingMax) throw busy('too many queries wait');
      return reader.ask({ name, query });
    },
  };
  addLogQueries(app, context, options.tails);
  addTraceQueries(app, context);
  addMetricQueries(app, context);
  app.get('/v1/instances', context.internal, async (request) => {
    const { fromMs } = context.read(request, ['from']).range;
    return { instances: await context.ask('instances', fromMs) };
  });
}

interface QueryContext {
  readonly internal: { readonly onRequest: onRequestHookHandler };
  /** `known` lists the allowed parameter names. */
  read(request: FastifyRequest, known: readonly string[]): QueryString;
  ask<Name extends QueryName>(name: Name, query: Query<Name>): Promise<Result<Name>>;
}

type Query<Name extends QueryName> = Parameters<Queries[Name]>[1];
type Result<Name extends QueryName> = ReturnType<Queries[Name]>;

function addLogQueries(
  app: FastifyInstance,
  { internal, read, ask }: QueryContext,
  tails: TailStreams,
): void {
  app.get('/v1/logs', internal, async (request) => {
    const query = read(request, [...logFilter, ...range, 'limit', 'after']);
    const limit = query.number('limit', 1, limits.pageMax, 100);
    const after = placeIn(query.text('after'));
    const { records, next } = await ask('logs', { ...filterOf(query), ...query.range, limit, after });
    return { records, next: placeText(next) };
  });

  app.get('/v1/logs/counts', internal, (request) => {
    const query = read(request, [...logFilter, ...range]);
    return ask('logCounts', { ...filterOf(query), ...query.range });
  });

  // A HEAD request for a stream would never end.
  app.get('/v1/logs/tail', { ...internal, exposeHeadRoute: false }, (request, reply) => {
    tails.open(reply.raw, filterOf(read(request, logFilter)));
    reply.hijack();
  });
}

function addTraceQueries(app: FastifyInstance, { internal, read, ask }: QueryContext): void {
  const ofTraces = [
    'limit',
    'after',
    'name',
    'field',
    'durationMinMs',
    'durationMaxMs',
    'error',
    'served',
    'failed',
  ];
  const longestMs = 1e12;
  app.get('/v1/traces', internal, async (request) => {
    const query = read(request, [...who, ...range, ...ofTraces]);
    const { traces, next } = await ask('traces', {
      ...query.range,
      limit: query.number('limit', 1, limits.tracesMax, 20),
      after: placeIn(query.text('after')),
      services: query.list('service'),
      instances: query.list('instance'),
      name: query.text('name'),
      fields: query.fields,
      durationMinMs: query.number('durationMinMs', 0, longestMs, 0),
      durationMaxMs: query.number('durationMaxMs', 0, longestMs, longestMs),
      onlyErrors: query.choices('error', ['true', 'false']).includes('true'),
      onlyServed: query.choices('served', ['true', 'false']).includes('true'),
      onlyFailed: query.choices('failed', ['true', 'false']).includes('true'),
    });
    return { traces, next: placeText(next) };
  });

  app.get<{ Params: { id: string } }>('/v1/traces/:id', internal, async (request) => {
    read(request, []);
    const traceId = traceIdIn(request.params.id);
    const spans = await ask('trace', traceId);
    if (spans.length > 0) return { traceId, spans };
    throw new HoldfastError('not_found', `Nothing is known of the trace ${traceId}.`);
  });
}

function addMetricQueries(app: FastifyInstance, { internal, read, ask }: QueryContext): void {
  app.get('/v1/metrics', internal, async (request) => {
    read(request, []);
    return { metrics: await ask('metrics', undefined) };
  });

  const ofSeries = ['stepMs', 'field', 'by', 'quantile', 'combine'];
  app.get<{ Params: { name: string } }>('/v1/metrics/:name', internal, (request) => {
    const query = read(request, [...who, ...range, ...ofSeries]);
    const { fromMs, toMs } = query.range;
    return ask('series', {
      name: request.params.name,
      fromMs,
      toMs,
      stepMs: stepOf(query, fromMs, toMs),
      services: query.list('service'),
      instances: query.list('instance'),
      fields: query.fields,
      by: query.list('by'),
      quantiles: quantilesIn(query.list('quantile')),
      combine: query.choices('combine', combines)[0] ?? 'sum',
    });
  });
}

/** Validates the filter here, so that the client receives the error. */
function filterOf(query: QueryString): LogFilter {
  const trace = query.text('trace');
  const filter: LogFilter = {
    text: query.text('text'),
    trace: trace === '' ? '' : traceIdIn(trace),
    fields: query.fields,
    levels: query.choices('level', levels),
    services: query.list('service'),
    instances: query.list('instance'),
  };
  logTest(filter);
  return filter;
}

function traceIdIn(text: string): string {
  if (/^[\da-f]{32}$/i.test(text)) return text.toLowerCase();
  throw invalid(`A trace id has 32 hex digits: ${JSON.stringify(text.slice(0, 80))} is none.`);
}

function placeText(place: LogPlace | undefined): string | undefined {
  return place === undefined ? undefined : `${place.sliceMs}.${place.id}`;
}

function placeIn(text: string): LogPlace | undefined {
  if (text === '') return undefined;
  const [, sliceMs, id] = /^(\d{13})\.(\d{1,16})$/.exec(text) ?? [];
  if (id !== undefined) return { sliceMs: Number(sliceMs), id: Number(id) };
  throw invalid('after must be the value of next from the previous page.');
}

function quantilesIn(given: readonly string[]): readonly number[] {
  if (given.length === 0) return [0.5, 0.9, 0.99];
  return given.slice(0, 10).map((text) => {
    const share = Number(text);
    if (share > 0 && share < 1) return share;
    throw invalid(`quantile is a share such as 0.99, not ${JSON.stringify(text.slice(0, 80))}.`);
  });
}

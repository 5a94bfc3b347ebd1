import type { FastifyInstance } from 'fastify';
import { HoldfastError } from '../../foundation/std/index.ts';
import { processActions } from '../../operations/control/index.ts';
import type { AuditLogRecorder } from './audit.ts';
import type { DrillEventFeed } from './drill-feed.ts';
import type { ConsoleBackend } from './platform.ts';
import type { InstancePoller } from './poller.ts';
import { listDrillReports, readDrillReport } from './reports.ts';
import { type ConsoleEventStreams, formatServerSentEvent } from './viewers.ts';

export interface ConsoleRouteDependencies {
  readonly platform: ConsoleBackend;
  readonly poller: InstancePoller;
  readonly viewers: ConsoleEventStreams;
  readonly drills: DrillEventFeed;
  readonly reports: string | undefined;
}

export function addConsoleReadRoutes(app: FastifyInstance, parts: ConsoleRouteDependencies): void {
  const { platform, poller, viewers, drills, reports } = parts;
  // HEAD is disabled, because a HEAD request for a stream would never end.
  app.get('/api/stream', { exposeHeadRoute: false }, (_request, reply) => {
    const atMs = poller.polledAtMs;
    viewers.add(reply.raw, [
      formatServerSentEvent('tables', { atMs, tables: poller.tables }),
      formatServerSentEvent('drill', { isAll: true, events: drills.events }),
      formatServerSentEvent('platform', { isThere: poller.isPlatformThere }),
    ]);
    reply.hijack();
  });
  app.get('/api/past', () => poller.history.past() ?? {});
  app.get('/api/systems', () => platform.systems());
  app.get('/api/reports', () => ({ reports: listDrillReports(reports) }));
  app.get<{ Params: { name: string } }>('/reports/:name', ({ params: { name } }, reply) => {
    const text = readDrillReport(reports, name);
    // The Content-Security-Policy forbids scripts, because a drill report quotes the responses that clients
    // received, which are untrusted.
    const policy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'";
    return reply
      .type(name.endsWith('.html') ? 'text/html; charset=utf-8' : 'application/json; charset=utf-8')
      .header('content-security-policy', policy)
      .send(text);
  });
}

/** Registers the routes that change state. Each request is audited, even if it is rejected. */
export function addConsoleActionRoutes(
  app: FastifyInstance,
  platform: ConsoleBackend,
  audit: AuditLogRecorder,
): void {
  app.post('/api/act', (request) => {
    const { action, names } = Object(request.body);
    const known = processActions.find((each) => each === action);
    if (known === undefined || !isNames(names))
      throw malformedRequestError('{"action":"kill","names":["echo-a-1"]}');
    const text = `${known} ${names.join(' ')}`;
    return audit(text, request.ip, platform.act({ action: known, names }), ({ results }) =>
      results.map((each) => each.text).join(' '),
    );
  });

  app.post('/api/drill', (request) => {
    const { drill, system } = Object(request.body);
    if (typeof drill !== 'string' || typeof system !== 'string')
      throw malformedRequestError('{"drill":"kill","system":"kvs"}');
    const started = platform.startDrill({ drill, system });
    return audit(`drill ${drill} ${system}`, request.ip, started, () => 'begun');
  });

  app.post('/api/drill/stop', (request) =>
    audit('drill stop', request.ip, platform.stopDrill(), ({ stopped }) =>
      stopped === null ? 'none ran' : `stopped ${stopped.drill} of ${stopped.system}`,
    ),
  );
}

const isNames = (value: unknown): value is string[] =>
  Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === 'string');

export const malformedRequestError = (form: string): HoldfastError =>
  new HoldfastError('invalid_argument', `The body must be like ${form}.`);

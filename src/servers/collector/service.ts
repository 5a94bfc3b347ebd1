import { defineService, type ServiceDefinition } from '../../application/service/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import { Forwarder } from './forward/forwarder.ts';
import { Intake } from './intake.ts';
import { limits } from './limits.ts';
import { measureCollector } from './metrics.ts';
import { addOtlp } from './otlp/routes.ts';
import { takePlace } from './place.ts';
import { addQueries } from './query/routes.ts';
import type { QueryNotice, QueryRequest } from './query/thread.ts';
import { collectorSettings } from './settings.ts';
import { Status } from './status.ts';
import type { StoreNotice, StoreOptions, StoreRequest } from './store/thread.ts';
import type { DropReason } from './store/writer.ts';
import { TailStreams } from './tail/streams.ts';
import { Thread } from './thread.ts';

export interface CollectorOptions {
  /** Overrides the size of the intake queue. This option and the next are for tests. */
  readonly waitingBytesMax?: number | undefined;
  readonly requestTimeoutMs?: number | undefined;
}

/** Ingests the telemetry of all services, retains it for a while, and serves queries on it. */
export function collectorService({
  waitingBytesMax,
  requestTimeoutMs = limits.requestTimeoutMs,
}: CollectorOptions = {}): ServiceDefinition {
  return defineService({
    name: 'collector',
    calls: false,
    announce: false,
    limits: { bodyBytesMax: limits.bodyBytesMax, headersTimeoutMs: requestTimeoutMs, requestTimeoutMs },
    async http(app, context) {
      const { host, log, env, requireKey } = context;
      const { clock } = host;
      const { forward, shipping, bytesMax, ageMaxMs } = collectorSettings(env.variables);
      const place = await takePlace(context);
      const { folder } = place;
      const reader = new Thread<QueryRequest, QueryNotice>(
        new URL('./query/main.ts', import.meta.url),
        { folder },
        ({ startMs, error }) =>
          log.warn({ error: `A file of telemetry cannot be read: ${error}`, startMs }),
      );
      const shippers = await Promise.all(
        shipping.map(async (settings) => {
          const { Shipper } = await import('./shipping/shipper.ts');
          return new Shipper(settings, { folder, reader, host, log });
        }),
      );
      const status = new Status({ folder, bytesMax });
      const store = new Thread<StoreRequest, StoreNotice>(
        new URL('./store/main.ts', import.meta.url),
        { folder, bytesMax, ageMaxMs, nowMs: clock.wallMs() } satisfies StoreOptions,
        (news) => {
          if (news.type === 'tail') {
            tails.deliver(news);
            return;
          }
          status.note(news);
          logNews(news, log);
          if (news.type === 'dropped') for (const shipper of shippers) shipper.dropped(news.endMs);
          // The reader may still have the removed file open, and its space is not free until it is closed.
          if (news.type === 'dropped') void reader.ask({ name: 'refresh', query: undefined });
        },
        limits.storeHeap,
      );
      const tails = new TailStreams(store, clock, log);
      const forwarder = forward && new Forwarder({ ...forward, host, log });
      const intake = new Intake({ store, clock, forwarder, waitingBytesMax });
      measureCollector(context.meter, { intake, status, forwarder, shippers });
      addOtlp(app, intake, context.requireCaller('*'));
      addQueries(app, { reader, tails, clock, requireKey });
      app.get('/v1/status', { onRequest: requireKey }, () => status.of(intake, forwarder, shippers));
      context.onDrain(() => tails.close());
      app.addHook('onClose', async () => {
        await Promise.all(shippers.map((shipper) => shipper.close()));
        await Promise.all([forwarder?.close(), store.close(), reader.close()]);
        await place.leave();
      });
    },
  });
}

const whyDropped: Readonly<Record<DropReason, string>> = {
  age: 'it is old enough',
  budget: 'telemetry has used up its disk budget (TELEMETRY_DISK_MB)',
  'full-disk': 'THE DISK IS FULL',
};

function logNews(news: Exclude<StoreNotice, { readonly type: 'tail' }>, log: Logger): void {
  if (news.type === 'dropped') {
    const until = new Date(news.endMs).toISOString();
    log.info('telemetry dropped', { until, why: whyDropped[news.why] });
    return;
  }
  const error = `A file of telemetry cannot be written to any more, another one was begun: ${news.error}`;
  log.error({ error, startMs: news.startMs });
}

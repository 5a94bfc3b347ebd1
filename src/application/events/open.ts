import { isDeepStrictEqual } from 'node:util';
import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import type { Schema } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { RequestOptions } from '../../network/calls/index.ts';
import { drainWorkOnServiceDrain } from '../background/index.ts';
import type { Endpoint, ServiceContext } from '../service/index.ts';
import { consumerStatus } from './consumer/dead-letters.ts';
import { ConsumerGroup } from './consumer/group.ts';
import { trimEventReceipts } from './consumer/receipts.ts';
import type { PartitionWorkerDependencies } from './consumer/worker.ts';
import { eventEndpoints } from './endpoints.ts';
import { limits } from './limits.ts';
import { eventMetrics } from './metrics.ts';
import { migrateEventTables } from './migrations.ts';
import { type AnyEventOptions, planConsumers } from './options.ts';
import { EventProducer } from './producer/producer.ts';
import { sleepUnlessAborted, startRepeatedTask } from './repeat.ts';
import { type EventFeedPage, type EventsStatus, eventFeedPath } from './wire.ts';

/** Sends one request to a service, like `calls.request`. */
type SendPull = (
  service: string,
  request: RequestOptions,
) => Promise<{ readonly status: number; json(): unknown }>;

export interface EventRuntime {
  readonly endpoints: readonly Endpoint[];
  close(): Promise<void>;
}

export async function openEventRuntime(
  service: string,
  options: AnyEventOptions,
  scope: ServiceContext,
  inputSchemas: readonly Schema[],
): Promise<EventRuntime> {
  const { publishes = [], eventRetentionMs = limits.retentionMs } = options;
  const { database, host, log } = scope;
  const plans = planConsumers(service, options);

  await migrateEventTables(database);
  const metrics = eventMetrics(scope);
  const producer =
    publishes.length === 0 ? undefined : await EventProducer.open(service, publishes, scope, inputSchemas);

  // Long polls get their own client. They would distort the latency by which other calls are balanced.
  const needsClient = plans.length > 0 && host.isSimulated !== true;
  const calls = needsClient
    ? (await import('../../network/calls/index.ts')).createCalls({ host, discovery: scope.discovery })
    : undefined;
  const pull = puller((...request) => (calls ?? scope.calls).request(...request), scope);
  const group =
    plans.length === 0 ? undefined : await ConsumerGroup.join(plans, { service, scope, metrics, pull });

  const status = async (): Promise<EventsStatus> => ({
    log: await producer?.status(),
    consumers: await Promise.all(plans.map((plan) => consumerStatus(service, plan, scope))),
  });
  const warn = (error: unknown): void => log.warn({ status: 'event upkeep failed', error });
  const tasks = [
    group &&
      startRepeatedTask(host.clock, limits.trimMs, (signal) =>
        trimEventReceipts(service, scope, signal).catch(warn),
      ),
    startRepeatedTask(host.clock, limits.upkeepMs, async (signal) => {
      const before = metrics.status;
      // The database reports its own outages.
      metrics.status = await status().catch(() => ({ consumers: [] }));

      const isUnchanged = isDeepStrictEqual(metrics.status, before);
      if (isUnchanged) await sleepUnlessAborted(host.clock, limits.idleUpkeepMs - limits.upkeepMs, signal);
    }),
    producer &&
      startRepeatedTask(host.clock, Math.min(limits.trimMs, eventRetentionMs), () =>
        producer.trim(eventRetentionMs).catch(warn),
      ),
  ];

  const close = drainWorkOnServiceDrain(scope, {
    finish() {
      producer?.close();
      return Promise.all([group?.finish(), ...tasks.map((task) => task?.close())]);
    },
    async release() {
      await group?.release();
      await calls?.close();
    },
  });
  return { endpoints: eventEndpoints({ service, producer, status }, scope), close };
}

const hints: Readonly<Record<number, string>> = {
  403: ' Does it list this service in allow.events?',
  404: ' Does it list events in "publishes"?',
};

function puller(
  send: SendPull,
  { env: { clusterKey } }: ServiceContext,
): PartitionWorkerDependencies['pull'] {
  const headers = keyHeaders(clusterKey);
  const terms = { method: 'POST', path: eventFeedPath, headers, idempotent: true };

  return async (source, json, signal) => {
    const timeoutMs = Math.max(limits.waitMs, json.waitMs) + limits.responseGraceMs;
    const response = await send(source, { ...terms, timeoutMs, attemptTimeoutMs: timeoutMs, json, signal });
    if (response.status === 200) return response.json() as EventFeedPage;
    const hint = hints[response.status] ?? '';
    throw new HoldfastError('unavailable', `${source} responded with status ${response.status}.${hint}`);
  };
}

import { isDeepStrictEqual } from 'node:util';
import { alignedPeriodMs } from '../../foundation/host/index.ts';
import type { Schema } from '../../foundation/schema/index.ts';
import { BackgroundPoller, drainWorkOnServiceDrain, IdleBackoff } from '../background/index.ts';
import type { Endpoint, ServiceContext } from '../service/index.ts';
import { jobEndpoints } from './endpoints.ts';
import { JobEnqueuer } from './enqueue.ts';
import { limits } from './limits.ts';
import { jobMetrics } from './metrics.ts';
import { type AnyJobOptions, planQueues } from './options.ts';
import { queueStatus } from './status.ts';
import { JobStore } from './store.ts';
import { JobWorker } from './worker/worker.ts';

export interface JobRuntime {
  readonly endpoints: readonly Endpoint[];
  /** Starts running jobs, once the rest of the service is open. Jobs can be enqueued earlier. */
  start(): void;
  close(): Promise<void>;
}

export async function openJobRuntime(
  options: AnyJobOptions,
  scope: ServiceContext,
  inputSchemas: readonly Schema[],
): Promise<JobRuntime> {
  const { database, host } = scope;
  const plans = planQueues(options);
  const store = await JobStore.open(database, scope.name);

  const types = plans.flatMap(({ type }) => type ?? []);
  const enqueuer = new JobEnqueuer(store, types, host, inputSchemas);

  const schedules = plans.some(({ timing }) => timing !== undefined)
    ? new (await import('./schedules.ts')).ScheduleRunner(plans, store, enqueuer, scope)
    : undefined;
  for (const { name } of plans) await store.addQueue(store.query, name);
  await schedules?.adopt();

  const metrics = jobMetrics(scope);
  const worker = new JobWorker(plans, { store, scope, metrics, schedules });

  const countingBackoff = new IdleBackoff(host.clock, limits.metricsMs, limits.metricsIdleMs);
  const counting: BackgroundPoller = new BackgroundPoller(
    scope,
    { intervalMs: limits.metricsLargeMs, status: 'jobs not counted' },
    async () => {
      // A failure is not logged here, because the database module logs outages.
      const nowMs = Math.floor(host.clock.wallMs());
      const before = metrics.queues;
      metrics.queues = await queueStatus(store, plans, nowMs).catch(() => []);
      if (!isDeepStrictEqual(metrics.queues, before)) countingBackoff.noteWork();

      const isSmall = metrics.queues.every(
        ({ delayed, due, dead }) => delayed + due + dead < limits.countLarge,
      );
      if (isSmall) counting.within(alignedPeriodMs(host.clock, countingBackoff.periodMs));
    },
  );

  enqueuer.onCommit = (name, dueMs) => {
    worker.added(name, dueMs);
    if (countingBackoff.noteWork()) counting.within(limits.metricsMs);
  };
  database.useJobTable(enqueuer);

  const drain = drainWorkOnServiceDrain(scope, worker);
  const close = (): Promise<void> => {
    counting.close();
    return drain();
  };

  return {
    endpoints: jobEndpoints({
      plans,
      store,
      enqueuer,
      schedules,
      context: scope,
      poll: () => worker.poll(),
    }),
    start() {
      worker.start();
      counting.within(0);
    },
    close,
  };
}

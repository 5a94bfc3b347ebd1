import { isDeepStrictEqual } from 'node:util';
import { alignedPeriodMs, type Host } from '../../foundation/host/index.ts';
import type { Schema } from '../../foundation/schema/index.ts';
import type { AnyTables, Database } from '../../storage/database/index.ts';
import { BackgroundPoller, drainWorkOnServiceDrain, IdleBackoff } from '../background/index.ts';
import type { Endpoint, ServiceContext } from '../service/index.ts';
import { jobEndpoints } from './endpoints.ts';
import { JobEnqueuer } from './enqueue.ts';
import { type JobType, storedJobNameOf } from './job.ts';
import { jobTableOf } from './job-table.ts';
import { KeyedScheduleFiring } from './keyed-schedules/firing.ts';
import { KeyedScheduleWriter } from './keyed-schedules/writer.ts';
import { limits } from './limits.ts';
import { type JobMetrics, jobMetrics } from './metrics.ts';
import { type AnyJobOptions, planQueues, type ResolvedQueueConfig } from './options.ts';
import { ScheduleRunner } from './schedules.ts';
import { queueStatus } from './status.ts';
import { JobStore } from './store.ts';
import { jobUpkeepPoller } from './upkeep.ts';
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
  const types = plans.flatMap(({ type }) => type ?? []);
  const store = await JobStore.open(database, { service: scope.name, types, clock: host.clock });

  const enqueuer = new JobEnqueuer(store, host, inputSchemas);
  const firing = new KeyedScheduleFiring(store, enqueuer, scope.log);
  const scheduleWriter = new KeyedScheduleWriter(store, enqueuer, firing, host.clock);

  const schedules = new ScheduleRunner(plans, store, enqueuer, scope);
  for (const { name } of plans) await store.addQueue(store.query, name);
  await schedules.adopt();

  const metrics = jobMetrics(scope);
  const worker = new JobWorker(plans, { store, scope, metrics, schedules, firing });
  const upkeep = jobUpkeepPoller(scope, store, firing.timings, () => worker.scheduledNames);

  const { counting, countingBackoff } = jobCountingPoller(scope, store, plans, metrics);

  enqueuer.onCommit = (name, dueMs) => {
    worker.added(name, dueMs);
    if (countingBackoff.noteWork()) counting.within(limits.metricsMs);
  };
  scheduleWriter.onCommit = (name, dueMs) => worker.scheduled(name, dueMs);
  database.useJobTable(jobTableOf(store, enqueuer, scheduleWriter));

  const drain = drainWorkOnServiceDrain(scope, worker);
  const close = (): Promise<void> => {
    counting.close();
    upkeep.close();
    return drain();
  };

  return {
    endpoints: jobEndpoints({
      plans,
      store,
      enqueuer,
      schedules,
      timings: firing.timings,
      context: scope,
      poll: () => worker.poll(),
    }),
    start() {
      worker.start();
      counting.within(0);
      upkeep.within(limits.idlePollMs);
    },
    close,
  };
}

/** Counts the jobs for the gauges, less often while the counts are large or do not change. */
function jobCountingPoller(
  scope: ServiceContext,
  store: JobStore,
  plans: readonly ResolvedQueueConfig[],
  metrics: JobMetrics,
): { readonly counting: BackgroundPoller; readonly countingBackoff: IdleBackoff } {
  const { host } = scope;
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
  return { counting, countingBackoff };
}

/** Gives a script the job methods of a service's database, without a worker. */
export async function openJobTable(
  database: Database<AnyTables>,
  service: string,
  types: readonly JobType[],
  host: Pick<Host, 'clock' | 'random'>,
): Promise<void> {
  const store = await JobStore.open(database, { service, types, clock: host.clock });
  for (const type of types) await store.addQueue(store.query, storedJobNameOf(type));

  const enqueuer = new JobEnqueuer(store, host);
  const firing = new KeyedScheduleFiring(store, enqueuer);
  database.useJobTable(
    jobTableOf(store, enqueuer, new KeyedScheduleWriter(store, enqueuer, firing, host.clock)),
  );
}

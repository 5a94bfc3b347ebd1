import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { startServices } from 'holdfast/api/testing';
import { sql } from 'holdfast/database';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { defineJob, type JobHandler, withJobs } from 'holdfast/jobs';
import { defineService } from 'holdfast/service';
import { z } from 'zod';
import { loadComparisonLibrary } from '../calls/peers.ts';

const BenchJobPayload = z.object({ n: z.int(), item: z.string() });
export type BenchJobPayload = z.infer<typeof BenchJobPayload>;

export interface JobQueueCandidate {
  /** Resolves when the jobs are stored. */
  enqueue(payloads: readonly BenchJobPayload[], delayMs?: number): Promise<unknown>;
  /** The CPU time so far of the candidate's PostgreSQL processes. */
  serverCpuUs?(): Promise<number>;
  stop(): Promise<void>;
}

type Run = (payload: BenchJobPayload) => void;

const batchSize = 1_000;

/** Returns 0 unless the process is on this Linux machine. */
function cpuUsOf(pid: number): number {
  const file = `/proc/${pid}/schedstat`;
  return existsSync(file) ? Number.parseInt(readFileSync(file, 'utf8'), 10) / 1_000 : 0;
}

/** Each candidate gets an empty database, and calls `run` for every job that it starts. */
export const jobQueueCandidates: Readonly<Record<string, (run: Run) => Promise<JobQueueCandidate>>> = {
  holdfast: (run) => holdfast({ effect: ({ payload }) => run(payload) }),
  'holdfast, handle': (run) => holdfast({ handle: ({ payload }) => run(payload) }),
  'holdfast, handle, shareTransaction': (run) =>
    holdfast({ handle: ({ payload }) => run(payload), shareTransaction: true }),

  'graphile-worker': (run) => graphileWorker(run, 500),
  'graphile-worker, queue of 1,000': (run) => graphileWorker(run, batchSize),

  async 'pg-boss'(run) {
    const { place, remove } = await newPostgres();
    const boss = new (loadComparisonLibrary('pg-boss').PgBoss)({
      connectionString: place.url,
      useListenNotify: true,
    });
    boss.on('error', (error: unknown) => console.error(error));
    await boss.start();
    await boss.createQueue('work', { notify: true });
    const options = {
      batchSize,
      pollingIntervalSeconds: 0.5,
      burstWhenBatchFull: true,
      localConcurrency: 2,
    };
    await boss.work('work', options, async (jobs: readonly { data: BenchJobPayload }[]) => {
      for (const { data } of jobs) run(data);
    });
    return {
      enqueue: (payloads) =>
        payloads.length === 1
          ? boss.send('work', payloads[0])
          : boss.insert(
              'work',
              payloads.map((data) => ({ data })),
            ),
      stop: () => boss.stop().then(remove),
    };
  },

  async bullmq(run) {
    const { Queue, Worker } = loadComparisonLibrary('bullmq');
    const shared = {
      connection: { host: '127.0.0.1', port: 6379 },
      prefix: `holdfast-bench-${randomUUID()}`,
    };
    const queue = new Queue('work', { ...shared, defaultJobOptions: { removeOnComplete: true } });
    const worker = new Worker('work', async ({ data }: { data: BenchJobPayload }) => run(data), {
      ...shared,
      concurrency: 100,
    });
    return {
      enqueue: (payloads) =>
        payloads.length === 1
          ? queue.add('work', payloads[0])
          : queue.addBulk(payloads.map((data) => ({ name: 'work', data }))),
      async stop() {
        await worker.close();
        await queue.obliterate({ force: true });
        await queue.close();
      },
    };
  },
};

async function graphileWorker(run: Run, size: number): Promise<JobQueueCandidate> {
  const { place, remove } = await newPostgres();
  const { run: start, makeWorkerUtils, Logger } = loadComparisonLibrary('graphile-worker');
  const shared = { connectionString: place.url, logger: new Logger(() => () => {}) };
  const batching = { localQueue: { size }, completeJobBatchDelay: 0, failJobBatchDelay: 0 };
  const runner = await start({
    ...{
      ...shared,
      noHandleSignals: true,
      taskList: { work: async (payload: BenchJobPayload) => run(payload) },
    },
    preset: { worker: { ...batching, concurrentJobs: 24, maxPoolSize: 25 } },
  });
  const utils = await makeWorkerUtils(shared);
  return {
    enqueue: (payloads) =>
      payloads.length === 1
        ? utils.addJob('work', payloads[0])
        : utils.addJobs(payloads.map((payload) => ({ identifier: 'work', payload }))),
    async stop() {
      await Promise.all([runner.stop(), utils.release()]);
      // The job library's connections are still closing, and nothing listens for their errors any more.
      await setTimeout(300);
      await remove();
    },
  };
}

const Work = defineJob('work', BenchJobPayload);

async function holdfast(handler: Omit<JobHandler<typeof Work, unknown>, 'on'>): Promise<JobQueueCandidate> {
  const service = withJobs(defineService({ name: 'shop' }), {
    jobs: { work: { on: Work, ...handler, instanceConcurrency: batchSize } },
  });
  const shop = await startServices([service], { database: newPostgres });
  return {
    enqueue: (payloads, delayMs) => shop.database('shop').enqueueAll(Work, payloads, { delayMs }),
    async serverCpuUs() {
      const own = sql<{
        pid: number;
      }>`SELECT pid FROM pg_stat_activity WHERE datname = current_database()`;
      const { rows } = await own.execute(shop.database('shop'));
      return rows.reduce((sum, { pid }) => sum + cpuUsOf(pid), 0);
    },
    stop: () => shop.stop(),
  };
}

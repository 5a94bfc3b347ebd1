import { randomUUID } from 'node:crypto';
import { startServices } from 'holdfast/api/testing';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { defineJob, withJobs } from 'holdfast/jobs';
import { defineService } from 'holdfast/service';
import { z } from 'zod';
import { loadComparisonLibrary } from '../calls/peers.ts';

export interface SchedulerCandidate {
  /** Creates the schedule of one customer. `cron` has six fields, and is in UTC. */
  create(customer: number, cron: string): Promise<unknown>;
  /** How long its idle cost is measured. It covers the slowest poll. */
  readonly idleMs: number;
  /** How long after its start it polls faster than usual. */
  readonly startupMs?: number;
  /** Removes its data. The process exits afterwards. */
  remove(): Promise<void>;
}

type Run = (customer: number) => void;

/** Each candidate gets an empty database, and calls `run` for every run that it starts. */
export const schedulerCandidates: Readonly<Record<string, (run: Run) => Promise<SchedulerCandidate>>> = {
  async holdfast(run) {
    const Digest = defineJob('digest', z.int(), { group: (customer) => customer });
    const service = withJobs<{ digest: typeof Digest }>(defineService({ name: 'desk' }), {
      jobs: { digest: { on: Digest, effect: ({ payload }) => run(payload), instanceConcurrency: 1_000 } },
    });
    const app = await startServices([service], { database: newPostgres });
    return {
      create: (customer, cron) =>
        app.database('desk').schedule(Digest, customer, { key: `${customer}`, cron }),
      idleMs: 10_000,
      remove: () => app.stop(),
    };
  },

  async bullmq(run) {
    const { Queue, Worker } = loadComparisonLibrary('bullmq');
    const shared = {
      connection: { host: '127.0.0.1', port: 6379 },
      prefix: `holdfast-bench-${randomUUID()}`,
    };
    const queue = new Queue('digest', shared);
    const worker = new Worker(
      'digest',
      async ({ data }: { data: { customer: number } }) => run(data.customer),
      {
        ...shared,
        concurrency: 100,
      },
    );
    return {
      create: (customer, pattern) =>
        queue.upsertJobScheduler(
          `customer-${customer}`,
          { pattern, tz: 'UTC' },
          { data: { customer }, opts: { removeOnComplete: true } },
        ),
      idleMs: 10_000,
      async remove() {
        await worker.close();
        await queue.obliterate({ force: true });
        await queue.close();
      },
    };
  },

  async DBOS(run) {
    const { place, remove } = await newPostgres();
    const { DBOS } = loadComparisonLibrary('@dbos-inc/dbos-sdk');
    const digest = async (_due: Date, customer: number): Promise<void> => run(customer);
    const workflowFn = DBOS.registerWorkflow(digest, { name: 'digest' });
    DBOS.setConfig({
      name: 'bench',
      systemDatabaseUrl: place.url,
      logLevel: 'error',
      runAdminServer: false,
    });
    await DBOS.launch();

    return {
      create: (context, schedule) =>
        DBOS.createSchedule({
          scheduleName: `${context}`,
          workflowFn,
          schedule,
          context,
          options: { cronTimezone: 'UTC' },
        }),
      idleMs: 30_000,
      startupMs: 60_000,
      // A shutdown would wait for the runs that are left, so the database is dropped under it.
      remove() {
        process.on('uncaughtException', () => {});
        return remove();
      },
    };
  },
};

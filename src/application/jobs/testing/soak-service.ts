// The service of the soak test. Its table has no unique constraint, so a repeated effect shows as two rows.

import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { defineService, runService } from '../../service/index.ts';
import { defineJob, withJobs } from '../index.ts';

const Count = defineJob('count', z.object({ id: z.string(), group: z.int() }), {
  group: ({ group }) => group,
});
const Slow = defineJob('slow', z.int());
const Fatal = defineJob('fatal', z.null());

const service = defineService({
  name: 'shop',
  database: {
    migrations: ['CREATE TABLE wanted (id TEXT, due BIGINT)', 'CREATE TABLE done (id TEXT, at BIGINT)'],
  },
  http(app, { database }) {
    app.post('/count', ({ body: { id, count, delayMs, rollBack } }) =>
      database.transaction().execute(async (tx) => {
        const dueAtMs = Date.now() + delayMs;
        const jobs = Array.from({ length: count }, (_, n) => ({ id: `${id}.${n}`, group: n % 7 }));
        await tx.enqueueAll(Count, jobs, { dueAtMs });
        await tx
          .insertInto('wanted')
          .values(jobs.map(({ id }) => ({ id, due: dueAtMs })))
          .execute();
        if (rollBack) throw Object.assign(new Error('Rolled back.'), { statusCode: 409, expose: true });
        return {};
      }),
    );
  },
});

const note = (tx, id) => tx.insertInto('done').values({ id, at: Date.now() }).execute();

await runService(
  withJobs(service, {
    jobs: {
      count: {
        ...{ on: Count, concurrency: 150, groupConcurrency: 30, backoffMs: 20 },
        async handle({ payload }, { tx }) {
          await note(tx, payload.id);
          if (Math.random() < 0.001) throw new Error('A transient failure.');
        },
      },
      slow: {
        on: Slow,
        async effect({ payload }, { signal, log }) {
          log.info('slow began');
          await sleep(payload, undefined, { signal });
          log.info('slow ended');
        },
      },
      fatal: { on: Fatal, effect: () => process.kill(process.pid, 'SIGKILL') },
    },
    schedules: {
      tick: {
        cron: '* * * * * *',
        catchUp: 'all',
        handle: ({ dueAtMs }, { tx }) => note(tx, `@${dueAtMs}`),
      },
    },
  }),
  { host: nodeHost({ faultsAllowed: false }) },
);

import { onTestFinished } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../../api/index.ts';
import { startServices } from '../../api/testing/index.ts';
import { defineEvent } from '../../events/index.ts';
import { defineJob } from '../../jobs/index.ts';
import { defineSaga } from '../../transactions/index.ts';

export const BackgroundTestJob = defineJob('work', z.int());
export const SoldEvent = defineEvent('shop.sold', z.int());
const Shop = defineApi('shop', { begin: { output: z.string() } });

/** Starts a service whose `begin` makes a job, a consumer and a saga step each call `work(kind)`. */
export async function startBackgroundWorkService(work, { database, mistake, poolSize } = {}) {
  const warnings = [];
  const saga = defineSaga('sale')
    .step('first', { run: () => work('step'), ...mistake })
    .local('second', { run() {} });
  const service = implement(Shop, {
    database: { migrations: [], poolSize },
    publishes: [SoldEvent],
    jobs: { work: { on: BackgroundTestJob, effect: () => work('job') } },
    consumers: { work: { on: SoldEvent, effect: () => work('consumer'), ...mistake } },
    sagas: { saga },
    handlers: {
      async begin(_, { database, sagas }) {
        await database.enqueue(BackgroundTestJob, 1);
        await database.transaction().execute((tx) => tx.publish(SoldEvent, 1));
        return sagas.saga.start({});
      },
    },
  });
  const warn = (line) => warnings.push(line);
  const http = (server, context) =>
    service.http(server, { ...context, log: { ...context.log, info() {}, warn } });

  const app = await startServices([{ ...service, http }], { database });
  onTestFinished(() => app.stop());
  return { app, warnings, begin: () => app.client(Shop).begin() };
}

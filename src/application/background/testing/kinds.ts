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

/** Starts a service whose `begin` makes a job, a consumer and a step each call `work(kind, context)`. */
export async function startBackgroundWorkService(work, { database, poolSize, options } = {}) {
  const saga = defineSaga('sale')
    .step('first', { run: (context) => work('step', context), ...options })
    .local('second', { run() {} });
  const service = implement(Shop, {
    database: { migrations: [], poolSize },
    publishes: [SoldEvent],
    jobs: { work: { on: BackgroundTestJob, effect: (_, context) => work('job', context), ...options } },
    consumers: {
      work: { on: SoldEvent, effect: (_, context) => work('consumer', context), ...options },
    },
    sagas: { saga },
    handlers: {
      async begin(_, { database, sagas }) {
        await database.enqueue(BackgroundTestJob, 1);
        await database.transaction().execute((tx) => tx.publish(SoldEvent, 1));
        return sagas.saga.start({});
      },
    },
  });
  const http = (server, context) =>
    service.http(server, { ...context, log: { ...context.log, info() {}, warn() {} } });

  const app = await startServices([{ ...service, http }], { database });
  onTestFinished(() => app.stop());
  return { app, begin: () => app.client(Shop).begin() };
}

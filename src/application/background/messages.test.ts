import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi, implement } from '../api/index.ts';
import { startServices } from '../api/testing/index.ts';
import { defineEvent } from '../events/index.ts';
import { defineJob } from '../jobs/index.ts';

const start = (options) =>
  startServices([implement(defineApi('shop', {}), { handlers: {}, ...options })], {
    env: { LOG_LEVEL: 'silent' },
  });

it.each([z.void(), z.object({}).optional()])(
  'delivers a job and an event without a payload (%#)',
  async (schema) => {
    const Job = defineJob('refresh', schema);
    const Event = defineEvent('shop.closed', schema);
    const got = [];
    const effect = ({ payload }) => void got.push(payload);
    await using app = await start({
      publishes: [Event],
      jobs: { refresh: { on: Job, effect } },
      consumers: { closed: { on: Event, effect } },
    });

    await app.database('shop').enqueue(Job, undefined);
    await app.database('shop').exclusively((tx) => tx.publish(Event, undefined));
    await app.runJobs();
    await app.delivered();
    expect(got).toEqual([undefined, undefined]);
  },
);

const Import = defineJob('import', z.int());

it.each([
  ['value', (tx) => tx.insertInto('done').values({ n: Number.NaN }).execute()],
  ['statement', (tx) => tx.insertInto('missing').values({ n: 1 }).execute()],
  ['job', (tx) => tx.enqueue(Import, 'text')],
])(
  'does not fail a job because its neighbour has caught the error of an invalid %s',
  async (_, misstep) => {
    const handle = async ({ payload: n }, { tx }) => {
      try {
        await tx.insertInto('done').values({ n }).execute();
        await tx.cancelJob(Import, 'none');
      } catch (cause) {
        throw new Error('The import has failed.', { cause });
      }
      if (n % 2 === 0) await misstep(tx).catch(() => {});
    };
    await using app = await start({
      database: { migrations: ['CREATE TABLE done (n BIGINT)'] },
      jobs: { import: { on: Import, attemptsMax: 1, handle } },
    });

    await app.database('shop').enqueueAll(Import, [0, 1, 2, 3, 4, 5, 6, 7]);
    await app.runJobs();
    const done = await app.database('shop').selectFrom('done').select('n').orderBy('n').execute();
    expect(done.map(({ n }) => n)).toEqual([1, 3, 5, 7]);
  },
);

import { expect, it } from 'vitest';
import { z } from 'zod';
import { sql } from '../../storage/database/index.ts';
import { defineJob } from '../jobs/index.ts';
import { defineSaga } from '../transactions/index.ts';
import { defineApi, implement } from './index.ts';
import { startServices } from './testing/index.ts';

const Purge = defineJob('purge', z.object({}));
const Desk = defineApi('desk', { begin: { input: z.object({}) } });

function deskWith(isExpired, refusals) {
  const purge = (tx, owner) =>
    sql`DELETE FROM links WHERE owner = ${owner} AND ${isExpired()}`.execute(tx).catch((error) => {
      refusals.add(owner);
      throw error;
    });
  const tidy = defineSaga('tidy', z.object({})).local('purge', {
    run: async ({ tx }) => void (await purge(tx, 'saga')),
  });

  return implement(Desk, {
    database: {
      migrations: [
        'CREATE TABLE links (owner TEXT, ends {timestamp})',
        "INSERT INTO links VALUES ('job', '2020-01-01T00:00:00.000Z'), ('saga', '2020-01-01T00:00:00.000Z')",
      ],
    },
    jobs: { purge: { on: Purge, handle: (_, { tx }) => purge(tx, 'job') } },
    sagas: { tidy },
    handlers: {
      async begin(_, { database, sagas }) {
        await database.transaction().execute((tx) => tx.enqueue(Purge, {}));
        await sagas.tidy.start({}, { key: 'one' });
      },
    },
  });
}

it('finishes a job and a saga whose statement was refused, once the code is mended', async () => {
  const refusals = new Set();
  const wrong = deskWith(() => sql`ends < ${Date.now()}`, refusals);
  await using app = await startServices([wrong], { env: { LOG_LEVEL: 'silent' } });
  await app.client(Desk).begin({});
  await expect.poll(() => refusals.size).toBe(2);

  await app.stop('desk');
  await app.start(deskWith(() => sql`ends < ${new Date()}`, refusals));
  await expect.poll(() => app.database('desk').selectFrom('links').selectAll().execute()).toEqual([]);
});

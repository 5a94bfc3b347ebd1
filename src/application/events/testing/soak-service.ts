// The producer and the consumer of the soak test. The first argument chooses one.

import { z } from 'zod';
import { after } from '../../../foundation/host/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { sql } from '../../../storage/database/index.ts';
import { defineService, runService } from '../../service/index.ts';
import { defineEvent, withEvents } from '../index.ts';

const Counted = defineEvent('source.counted', z.object({ key: z.string(), n: z.int() }), ({ key }) => key);

interface Order {
  readonly key: string;
  readonly count: number;
  readonly rollBack?: boolean;
  readonly holdMs?: number;
}

/** Each key's counter commits together with its events, so the counter shows which events must arrive. */
const source = defineService({
  name: 'source',
  database: { migrations: ['CREATE TABLE counters (key TEXT PRIMARY KEY, n INTEGER)'] },
  http(app, { database, host: { clock } }) {
    app.post<{ Body: Order }>('/count', ({ body: { key, count, rollBack, holdMs = 0 } }) =>
      database.transaction().execute(async (tx) => {
        const { rows } = await sql<{ n: number }>`INSERT INTO counters VALUES (${key}, ${count})
          ON CONFLICT (key) DO UPDATE SET n = counters.n + excluded.n RETURNING n`.execute(tx);
        const first = Number(rows[0]?.n) - count + 1;
        await tx.publish(
          Counted,
          ...Array.from({ length: count }, (_, i) => ({ key, n: rollBack ? -1 : first + i })),
        );
        for (const endMs = clock.nowMs() + holdMs; clock.nowMs() < endMs; await after(clock, 100)) {
          await sql`SELECT 1`.execute(tx);
        }
        if (rollBack) throw Object.assign(new Error('Rolled back.'), { statusCode: 409, expose: true });
        return {};
      }),
    );
  },
});

const sink = defineService({
  name: 'sink',
  database: { migrations: ['CREATE TABLE seen (id {id}, key TEXT, n INTEGER)'] },
  addresses: ({ SOURCE }) => ({ source: SOURCE }),
});

const service =
  process.argv[2] === 'source'
    ? withEvents(source, { publishes: [Counted] })
    : withEvents(sink, {
        consumers: {
          copy: {
            on: Counted,
            partitions: 4,
            backoffMs: 20,
            attemptsMax: 8,
            async handle({ payload }, { tx, host }) {
              await tx.insertInto('seen').values(payload).execute();
              if (payload.key === 'poison' && payload.n === 5) throw new Error('Poison.');
              if (host.random.fraction() < 0.001) throw new Error('A transient failure.');
            },
          },
        },
      });

await runService(service, { host: nodeHost({ faultsAllowed: false }) });

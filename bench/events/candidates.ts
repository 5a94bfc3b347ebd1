import { startServices } from 'holdfast/api/testing';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { defineEvent, withEvents } from 'holdfast/events';
import { defineService } from 'holdfast/service';
import pg from 'pg';
import { z } from 'zod';
import { loadComparisonLibrary } from '../calls/peers.ts';

const BenchEventPayload = z.object({ n: z.int(), item: z.string() });
export type BenchEventPayload = z.infer<typeof BenchEventPayload>;

export interface EventBusCandidate {
  /** Publishes in one transaction, and resolves when it has committed. */
  publish(payloads: readonly BenchEventPayload[]): Promise<unknown>;
  stop(): Promise<void>;
}

export const batchedEventsCandidateName = 'holdfast, shareTransaction';

/** Each candidate gets an empty database, and calls `handle` for every event that it delivers. */
export const eventBusCandidates: Readonly<
  Record<string, (handle: (payload: BenchEventPayload) => void) => Promise<EventBusCandidate>>
> = {
  holdfast: (handle) => holdfast(handle, false),
  [batchedEventsCandidateName]: (handle) => holdfast(handle, true),

  async 'pg-boss'(handle) {
    const { place, remove } = await newPostgres();
    const boss = new (loadComparisonLibrary('pg-boss').PgBoss)({
      connectionString: place.url,
      useListenNotify: true,
    });
    boss.on('error', (error: unknown) => console.error(error));
    await boss.start();
    await boss.createQueue('sold', { notify: true });
    const options = { batchSize: 500, pollingIntervalSeconds: 0.5, burstWhenBatchFull: true };
    await boss.work('sold', options, async (jobs: readonly { data: BenchEventPayload }[]) => {
      for (const { data } of jobs) handle(data);
    });
    const pool = new pg.Pool({ connectionString: place.url, max: 10 }).on('error', () => {});
    return {
      async publish(payloads) {
        const client = await pool.connect();
        const db = { executeSql: (text: string, values: unknown[]) => client.query(text, values) };
        await client.query('BEGIN');
        if (payloads.length === 1) await boss.send('sold', payloads[0], { db });
        else
          await boss.insert(
            'sold',
            payloads.map((data) => ({ data })),
            { db },
          );
        await client.query('COMMIT');
        client.release();
      },
      async stop() {
        await Promise.all([boss.stop(), pool.end()]);
        await remove();
      },
    };
  },
};

async function holdfast(
  handle: (payload: BenchEventPayload) => void,
  shareTransaction: boolean,
): Promise<EventBusCandidate> {
  const Sold = defineEvent('till.sold', BenchEventPayload, ({ n }) => n % 1_000);
  const place = await newPostgres();
  const services = [
    withEvents(defineService({ name: 'till' }), { publishes: [Sold] }),
    withEvents(defineService({ name: 'books' }), {
      consumers: { sum: { on: Sold, shareTransaction, handle: ({ payload }) => handle(payload) } },
    }),
  ];
  const shop = await startServices(services, { database: async () => place });
  const transaction = shop.database('till').transaction().setIsolationLevel('read committed');
  return {
    publish: (payloads) => transaction.execute((tx) => tx.publish(Sold, ...payloads)),
    stop: () => shop.stop(),
  };
}

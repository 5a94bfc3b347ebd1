// The shop on Fastify, pg and graphile-worker. Its mail is a transactional job. It has no saga, so a crash
// between the charge and the order leaves the customer charged.

import { loadComparisonLibrary } from '../../calls/peers.ts';
import { type Order, serveShop, shopDatabasePool, shopDatabaseUrl, shopSqlStatements } from './tables.ts';

const { run, Logger } = loadComparisonLibrary('graphile-worker');

await run({
  connectionString: shopDatabaseUrl,
  logger: new Logger(() => () => {}),
  noHandleSignals: true,
  taskList: {
    mail: async (order: Order) => void (await shopDatabasePool.query(shopSqlStatements.mail(order))),
  },
  // The batching options that graphile-worker's manual recommends for throughput.
  preset: {
    worker: {
      localQueue: { size: 500 },
      completeJobBatchDelay: 0,
      failJobBatchDelay: 0,
      concurrentJobs: 24,
    },
  },
});

async function store(order: Order): Promise<boolean> {
  const client = await shopDatabasePool.connect();
  try {
    await client.query('BEGIN');
    const isStored = (await client.query(shopSqlStatements.order(order))).rowCount === 1;
    const text = "SELECT FROM graphile_worker.add_job('mail', $1)";
    if (isStored) await client.query({ name: 'enqueue', text, values: [JSON.stringify(order)] });
    await client.query('COMMIT');
    client.release();
    return isStored;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

await serveShop(async (order) => {
  const { rows } = await shopDatabasePool.query(shopSqlStatements.charge(order));
  if (await store(order)) return Number(rows[0].payment);

  await shopDatabasePool.query(shopSqlStatements.refund(order));
  return undefined;
});

// The shop on Fastify and DBOS: one workflow of three steps for each order.

import { loadComparisonLibrary } from '../../calls/peers.ts';
import { type Order, serveShop, shopDatabasePool, shopDatabaseUrl, shopSqlStatements } from './tables.ts';

const { DBOS } = loadComparisonLibrary('@dbos-inc/dbos-sdk');

const step = <Result>(name: string, work: () => Promise<Result>): Promise<Result> =>
  DBOS.runStep(work, { name });

async function checkout(order: Order): Promise<number | undefined> {
  const payment = await step(
    'pay',
    async () => (await shopDatabasePool.query(shopSqlStatements.charge(order))).rows[0].payment,
  );
  const isStored = await step(
    'finish',
    async () => (await shopDatabasePool.query(shopSqlStatements.order(order))).rowCount === 1,
  );

  const last = isStored ? shopSqlStatements.mail(order) : shopSqlStatements.refund(order);
  await step(isStored ? 'mail' : 'refund', async () => void (await shopDatabasePool.query(last)));
  return isStored ? Number(payment) : undefined;
}

const workflow = DBOS.registerWorkflow(checkout, { name: 'checkout' });
DBOS.setConfig({
  name: 'shop',
  systemDatabaseUrl: shopDatabaseUrl,
  logLevel: 'error',
  runAdminServer: false,
});
await DBOS.launch();

await serveShop((order) => DBOS.withNextWorkflowID(order.id, () => workflow(order)));

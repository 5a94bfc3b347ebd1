// The shop on Fastify and pg. The charge, the order and the mail are one transaction in one database.

import { serveShop, shopDatabasePool, shopSqlStatements } from './tables.ts';

await serveShop(async (order) => {
  const client = await shopDatabasePool.connect();
  try {
    await client.query('BEGIN');
    const { rows } = await client.query(shopSqlStatements.charge(order));
    const isStored = (await client.query(shopSqlStatements.order(order))).rowCount === 1;
    if (isStored) await client.query(shopSqlStatements.mail(order));

    await client.query(isStored ? 'COMMIT' : 'ROLLBACK');
    client.release();
    return isStored ? Number(rows[0].payment) : undefined;
  } catch (error) {
    client.release(true);
    throw error;
  }
});

import { newSqlite } from '../../../storage/database/testing/index.ts';
import { transactionEndpointPaths } from '../wire.ts';
import { textTableMigration } from './acceptance.ts';
import { openTransactionFixture } from './stage.ts';

export const fail = () => {
  throw new Error('down');
};

export const metricsOf = async (shop) => (await shop.send('/metrics')).text();

/** Starts one service on SQLite, which both coordinates and participates. */
export async function shopWith(transactions, actions) {
  const start = await openTransactionFixture(newSqlite, ['shop']);
  const shop = await start('shop', { migrations: textTableMigration('t'), transactions, actions });
  const operate = (id, action, body) =>
    shop.send(`${transactionEndpointPaths.transactions}/${id}/${action}`, body);
  return { ...shop, start, operate };
}

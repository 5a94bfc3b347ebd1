// A correct service of 20 operations: five on each of four kinds of stock.
import { defineApi, implement } from 'holdfast';
import { z } from 'zod';

const tables = ['rooms', 'seats', 'tools', 'books'];
const Id = z.object({ id: z.uuid() });
const Name = z.object({ name: z.string().max(40) });
const Item = Name.extend({ stock: z.int().min(0).max(50) });
const errors = { not_found: z.null(), sold_out: z.null() };

const operationsOf = (table: string) => ({
  [`${table}Add`]: { http: `POST /${table}`, input: Item, output: Id },
  [`${table}Get`]: { http: `GET /${table}/:id`, input: Id, output: Item, errors },
  [`${table}Rename`]: { http: `PUT /${table}/:id`, input: Id.extend(Name.shape), errors },
  [`${table}Take`]: { http: `POST /${table}/:id/loans`, input: Id, errors },
  [`${table}Remove`]: { http: `DELETE /${table}/:id`, input: Id },
});

// biome-ignore lint/suspicious/noExplicitAny: operations with computed names have no types
type Handler = (input: any, context: any) => Promise<unknown>;

function handlersOf(table: string): Record<string, Handler> {
  const get: Handler = async ({ id }, { database, fail }) => {
    const item = await database.selectFrom(table).selectAll().where('id', '=', id).executeTakeFirst();
    return item ?? Promise.reject(fail('not_found', null));
  };
  const take: Handler = async ({ id }, { database, fail }) => {
    const { stock } = Item.parse(await get({ id }, { database, fail }));
    if (stock === 0) throw fail('sold_out', null);
    await database
      .updateTable(table)
      .set({ stock: stock - 1 })
      .where('id', '=', id)
      .execute();
    await database.insertInto('loans').values({ item: id, at_ms: Date.now() }).execute();
  };

  return {
    [`${table}Add`]: (item, { database }) =>
      database
        .insertInto(table)
        .values({ ...item, id: crypto.randomUUID() })
        .returning('id')
        .executeTakeFirst(),
    [`${table}Get`]: get,
    async [`${table}Rename`]({ id, name }, context) {
      await get({ id }, context);
      await context.database.updateTable(table).set({ name }).where('id', '=', id).execute();
    },
    async [`${table}Take`](input, { database, fail }) {
      await get(input, { database, fail });
      await database.transaction().execute((tx: unknown) => take(input, { database: tx, fail }));
    },
    async [`${table}Remove`]({ id }, { database }) {
      await database.deleteFrom(table).where('id', '=', id).execute();
    },
  };
}

export default implement(defineApi('stock', Object.assign({}, ...tables.map(operationsOf))), {
  database: {
    migrations: [
      ...tables.map((table) => `CREATE TABLE ${table} (id TEXT PRIMARY KEY, name TEXT, stock INTEGER)`),
      'CREATE TABLE loans (id {id}, item TEXT, at_ms BIGINT)',
    ],
  },
  handlers: Object.assign({}, ...tables.map(handlersOf)),
});

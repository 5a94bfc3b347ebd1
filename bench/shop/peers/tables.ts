// The tables, input and routes that the comparison shops share with the project that `holdfast init`
// generates.

import type { AddressInfo } from 'node:net';
import { type FastifyInstance, fastify } from 'fastify';
import pg from 'pg';

export interface Order {
  readonly id: string;
  readonly email: string;
  readonly cents: number;
  readonly item?: string;
}

export const shopDatabaseUrl = process.env.DATABASE_URL as string;
export const shopDatabasePool = new pg.Pool({ connectionString: shopDatabaseUrl, max: 10 });
shopDatabasePool.on('error', (error) => console.error(error));
shopDatabasePool.on('connect', (client) => client.on('error', () => {}));

await shopDatabasePool.query(`
  CREATE TABLE charges (payment BIGSERIAL PRIMARY KEY, id TEXT NOT NULL UNIQUE, cents BIGINT NOT NULL);
  CREATE TABLE orders (id TEXT NOT NULL, email TEXT NOT NULL, cents BIGINT NOT NULL, item TEXT UNIQUE);
  CREATE TABLE mails (number BIGSERIAL PRIMARY KEY, id TEXT NOT NULL, email TEXT NOT NULL,
    cents BIGINT NOT NULL);
  CREATE INDEX mails_by_email ON mails (email, number)`);

/** `pg` prepares a statement that has a name. */
export const shopSqlStatements = {
  charge: ({ id, cents }: Order) => ({
    name: 'charge',
    text: `INSERT INTO charges (id, cents) VALUES ($1, $2)
      ON CONFLICT (id) DO UPDATE SET id = excluded.id RETURNING payment`,
    values: [id, cents],
  }),
  refund: ({ id }: Order) => ({ text: 'UPDATE charges SET cents = 0 WHERE id = $1', values: [id] }),
  order: ({ id, email, cents, item }: Order) => ({
    name: 'order',
    text: 'INSERT INTO orders VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING',
    values: [id, email, cents, item],
  }),
  mail: ({ id, email, cents }: Order) => ({
    name: 'mail',
    text: 'INSERT INTO mails (id, email, cents) VALUES ($1, $2, $3)',
    values: [id, email, cents],
  }),
};

const body = {
  type: 'object',
  required: ['id', 'email', 'cents'],
  properties: {
    id: { type: 'string', minLength: 1, maxLength: 64 },
    email: { type: 'string', format: 'email', maxLength: 254 },
    cents: { type: 'integer', minimum: 1, maximum: 10_000 },
    item: { type: 'string', maxLength: 64 },
  },
};

/** Serves the shop's two routes. `place` returns the payment's number, or undefined if the item is sold. */
export async function serveShop(place: (order: Order) => Promise<number | undefined>): Promise<void> {
  const app: FastifyInstance = fastify();

  app.post<{ Body: Order }>('/orders', { schema: { body } }, async (request, reply) => {
    const payment = await place(request.body);
    return payment === undefined ? reply.code(409).send({ error: 'This item is sold.' }) : { payment };
  });
  app.get<{ Params: { email: string } }>('/mail/:email', async ({ params }) => {
    const { rows } = await shopDatabasePool.query('SELECT id FROM mails WHERE email = $1 ORDER BY number', [
      params.email,
    ]);
    return rows.map(({ id }) => `Order ${id} is paid.`);
  });

  await app.listen({ host: '127.0.0.1', port: 0 });
  console.log(`ready ${(app.server.address() as AddressInfo).port}`);
}

// Fastify, postgres.js and a pino transport. The bug is a lost update: the read takes no lock.
import Fastify from 'fastify';
import pino from 'pino';
import postgres from 'postgres';

const sql = postgres(process.env.DATABASE_URL, { ssl: 'require' });
const app = Fastify({ loggerInstance: pino({ transport: { target: 'pino-pretty' } }) });

app.post('/transfers', ({ body: { amount } }) =>
  sql.begin(async (sql) => {
    const lock = process.env.BUG ? sql`` : sql`FOR UPDATE`;
    const [{ balance }] = await sql`SELECT balance FROM accounts WHERE id = ${1} ${lock}`;
    await sql`UPDATE accounts SET balance = ${balance - amount} WHERE id = 1`;
    await sql`UPDATE accounts SET balance = balance + ${amount} WHERE id = 2`;
    return sql`INSERT INTO receipts DEFAULT VALUES RETURNING *`;
  }),
);

await app.listen({ port: Number(process.env.PORT) });

// The least that a developer could wait for: one process with Fastify, Kysely and zod, and one route.
import { DatabaseSync } from 'node:sqlite';
import { fastify } from 'fastify';
import { DummyDriver, Kysely, SqliteAdapter, SqliteIntrospector, SqliteQueryCompiler } from 'kysely';
import { Inbox } from './contracts.ts';

const database = new DatabaseSync(':memory:');
database.exec('CREATE TABLE mails (id TEXT NOT NULL, email TEXT NOT NULL)');

const builder = new Kysely<{ mails: { id: string; email: string } }>({
  dialect: {
    createAdapter: () => new SqliteAdapter(),
    createDriver: () => new DummyDriver(),
    createIntrospector: (kysely) => new SqliteIntrospector(kysely),
    createQueryCompiler: () => new SqliteQueryCompiler(),
  },
});

const app = fastify().get('/mail/:email', async ({ params }) => {
  const { email } = Inbox.parse(params);
  const { sql } = builder.selectFrom('mails').select('id').where('email', '=', email).compile();
  return database.prepare(sql).all(email);
});
await app.listen({ port: Number(process.env.PORT), host: '127.0.0.1' });
console.log('listening');

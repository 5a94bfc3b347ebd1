import type { AddressInfo } from 'node:net';
import Fastify from 'fastify';
import { Kysely, PostgresDialect, sql } from 'kysely';
import pg from 'pg';
import {
  Article,
  addArticle,
  Draft,
  Key,
  migrations,
  Page,
  readArticle,
  readPage,
  type Tables,
} from './work.ts';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const db = new Kysely<Tables>({ dialect: new PostgresDialect({ pool }) });
for (const statement of migrations) await sql.raw(statement).execute(db);

const app = Fastify();
app.get('/articles/:id', async ({ params }) => Article.parse(await readArticle(db, Key.parse(params).id)));
app.get('/pages/:id', async ({ params }) => Page.parse(await readPage(db, Key.parse(params).id)));
app.post('/articles', async ({ body }) => {
  const draft = Draft.parse(body);
  return Article.parse(await db.transaction().execute((tx) => addArticle(tx, draft)));
});
await app.listen({ port: 0, host: '127.0.0.1' });
console.log(`ready ${(app.server.address() as AddressInfo).port}`);

import type { AddressInfo } from 'node:net';
import Fastify, { type RouteShorthandOptions } from 'fastify';
import { Kysely, PostgresDialect, type PostgresPoolClient, sql } from 'kysely';
import pg from 'pg';
import { z } from 'zod';
import {
  Article,
  ArticleDraft,
  ArticleIdParams,
  ArticlePage,
  type ArticleTables,
  addArticle,
  articleMigrations,
  readArticle,
  readArticlePage,
} from './work.ts';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const statementNames = new Map<string, string>();

/** Kysely sends unnamed statements. If a statement has a name, `pg` prepares it once on each connection. */
async function connect(): Promise<PostgresPoolClient> {
  const client = await pool.connect();
  const query = (text: string, values: unknown[]): Promise<pg.QueryResult> => {
    const name = statementNames.get(text) ?? `statement_${statementNames.size}`;
    statementNames.set(text, name);
    return client.query({ name, text, values });
  };
  return { query, release: () => client.release() } as unknown as PostgresPoolClient;
}

const dialect = new PostgresDialect({ pool: { connect, end: () => pool.end(), options: pool.options } });
const db = new Kysely<ArticleTables>({ dialect });
for (const statement of articleMigrations) await sql.raw(statement).execute(db);

/** With a response schema, Fastify compiles a serializer. */
const returning = (schema: z.ZodType): RouteShorthandOptions => ({
  schema: { response: { 200: z.toJSONSchema(schema, { target: 'draft-7' }) } },
});

const app = Fastify();
app.get('/articles/:id', returning(Article), async ({ params }) =>
  Article.parse(await readArticle(db, ArticleIdParams.parse(params).id)),
);
app.get('/pages/:id', returning(ArticlePage), async ({ params }) =>
  ArticlePage.parse(await readArticlePage(db, ArticleIdParams.parse(params).id)),
);
app.post('/articles', returning(Article), async ({ body }) => {
  const draft = ArticleDraft.parse(body);
  return Article.parse(await db.transaction().execute((tx) => addArticle(tx, draft)));
});
await app.listen({ port: 0, host: '127.0.0.1' });
console.log(`ready ${(app.server.address() as AddressInfo).port}`);

import type { Generated, Kysely, Transaction } from 'kysely';
import { z } from 'zod';

export interface Tables {
  articles: { id: Generated<number>; author: number; title: string; body: string };
}

export const articles = 10_000;
export const pageRows = 20;

export const migrations = [
  `CREATE TABLE articles (
    id INTEGER GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    author INTEGER NOT NULL,
    title TEXT NOT NULL,
    body TEXT NOT NULL
  )`,
  `INSERT INTO articles (author, title, body)
    SELECT n % 100, 'Article ' || n, repeat('Some text. ', 10) FROM generate_series(1, ${articles}) AS n`,
];

export const Draft = z.object({
  author: z.int(),
  title: z.string().max(200),
  body: z.string().max(10_000),
});
export const Article = Draft.extend({ id: z.int() });
export const Page = z.array(Article);
export const Key = z.object({ id: z.coerce.number().int() });

type Article = z.infer<typeof Article>;
type Reader = Pick<Kysely<Tables>, 'selectFrom'>;

export const readArticle = (db: Reader, id: number): Promise<Article> =>
  db.selectFrom('articles').selectAll().where('id', '=', id).executeTakeFirstOrThrow();

export const readPage = (db: Reader, after: number): Promise<Article[]> =>
  db.selectFrom('articles').selectAll().where('id', '>', after).orderBy('id').limit(pageRows).execute();

export const addArticle = (
  tx: Pick<Transaction<Tables>, 'insertInto'>,
  draft: z.infer<typeof Draft>,
): Promise<Article> => tx.insertInto('articles').values(draft).returningAll().executeTakeFirstOrThrow();

import type { Generated, Kysely, Transaction } from 'kysely';
import { z } from 'zod';

export interface ArticleTables {
  articles: { id: Generated<number>; author: number; title: string; body: string };
}

export const articleCount = 10_000;
export const articlesPerPage = 20;

export const articleMigrations = [
  `CREATE TABLE articles (
    id INTEGER GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    author INTEGER NOT NULL,
    title TEXT NOT NULL,
    body TEXT NOT NULL
  )`,
  `INSERT INTO articles (author, title, body)
    SELECT n % 100, 'Article ' || n, repeat('Some text. ', 10) FROM generate_series(1, ${articleCount}) AS n`,
];

export const ArticleDraft = z.object({
  author: z.int(),
  title: z.string().max(200),
  body: z.string().max(10_000),
});
export const Article = ArticleDraft.extend({ id: z.int() });
export const ArticlePage = z.array(Article);
export const ArticleIdParams = z.object({ id: z.coerce.number().int() });

type Article = z.infer<typeof Article>;
type Reader = Pick<Kysely<ArticleTables>, 'selectFrom'>;

export const readArticle = (db: Reader, id: number): Promise<Article> =>
  db.selectFrom('articles').selectAll().where('id', '=', id).executeTakeFirstOrThrow();

export const readArticlePage = (db: Reader, after: number): Promise<Article[]> =>
  db
    .selectFrom('articles')
    .selectAll()
    .where('id', '>', after)
    .orderBy('id')
    .limit(articlesPerPage)
    .execute();

export const addArticle = (
  tx: Pick<Transaction<ArticleTables>, 'insertInto'>,
  draft: z.infer<typeof ArticleDraft>,
): Promise<Article> => tx.insertInto('articles').values(draft).returningAll().executeTakeFirstOrThrow();

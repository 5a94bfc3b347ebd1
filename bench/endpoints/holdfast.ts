import { defineApi, implement, type Migrations } from 'holdfast';
import { nodeHost } from 'holdfast/host/node';
import { startService } from 'holdfast/service';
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

const Articles = defineApi('articles', {
  read: { http: 'GET /articles/:id', input: ArticleIdParams, output: Article },
  page: { http: 'GET /pages/:id', input: ArticleIdParams, output: ArticlePage },
  add: { http: 'POST /articles', input: ArticleDraft, output: Article },
});

const service = implement(Articles, {
  database: { migrations: articleMigrations as Migrations<ArticleTables> },
  handlers: {
    read: ({ id }, { database }) => readArticle(database, id),
    page: ({ id }, { database }) => readArticlePage(database, id),
    add: (draft, { database }) => database.transaction().execute((tx) => addArticle(tx, draft)),
  },
});

const host = nodeHost({ faultsAllowed: false });
const { port } = await startService(service, { host, port: 0, env: process.env });
console.log(`ready ${port}`);

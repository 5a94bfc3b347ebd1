import { defineApi, implement, type Migrations } from 'holdfast';
import { nodeHost } from 'holdfast/host/node';
import { startService } from 'holdfast/service';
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

const Articles = defineApi('articles', {
  read: { http: 'GET /articles/:id', input: Key, output: Article },
  page: { http: 'GET /pages/:id', input: Key, output: Page },
  add: { http: 'POST /articles', input: Draft, output: Article },
});

const service = implement(Articles, {
  database: { migrations: migrations as Migrations<Tables> },
  handlers: {
    read: ({ id }, { database }) => readArticle(database, id),
    page: ({ id }, { database }) => readPage(database, id),
    add: (draft, { database }) => database.transaction().execute((tx) => addArticle(tx, draft)),
  },
});

const host = nodeHost({ faultsAllowed: false });
const { port } = await startService(service, { host, port: 0, env: process.env });
console.log(`ready ${port}`);

// Clients that orval and hey-api generate from the OpenAPI document send every kind of input. Needs npm.

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { defineApi, implement, openApi } from 'holdfast/api';
import { startServices } from 'holdfast/api/testing';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { createTestUserShell, repositoryRoot } from '../package/testing/user.ts';

const Sort = z.object({ by: z.string(), down: z.boolean() }).meta({ id: 'Sort' });
const Search = z.object({
  ids: z.array(z.int()),
  text: z.string(),
  sort: Sort,
  labels: z.record(z.string(), z.string()),
  deep: z.object({ sizes: z.array(z.int()), sort: Sort }),
  sorts: z.array(Sort),
  tags: z.array(z.string()),
  none: z.array(z.string()),
  owner: z.string().nullable(),
  page: z.int().nullable(),
});
const Form = z.object({
  sort: Sort,
  tags: z.array(z.string()),
  count: z.int(),
  files: z.array(z.file().mime(['image/png', 'application/pdf'])),
});
const output = z.any();
const api = defineApi('shop', {
  find: { http: 'GET /find/:ids', input: Search, output },
  send: { http: 'POST /send', form: true, input: Form, output },
  sort: { http: 'POST /sort', form: true, input: Sort, output },
  put: { http: 'PUT /file', upload: { bytesMax: 100, types: ['image/png', 'application/pdf'] }, output },
  hook: { http: 'POST /hook', rawBody: true, output },
});
const handlers = {
  find: (input) => input,
  send: ({ files, ...rest }) => ({ ...rest, files: files.map(({ name, type }) => `${name} ${type}`) }),
  sort: (input) => input,
  put: async (_, { file }) => `${file.type} ${await file.bytes()}`,
  hook: (_, { request }) => String(request.rawBody),
};

const sort = { by: 'a&b=é', down: true };
const plain = { text: 'x y', sort, labels: { a: '1' }, tags: ['a,b', 'c'] };
const deep = { sizes: [1, 2], sort };
const program = `
  import * as orval from './orval';
  import * as hey from './hey';
  import { client } from './hey/client.gen';

  client.setConfig({ baseUrl: process.argv[2] });
  const sort = ${JSON.stringify(sort)};
  const query = { ...${JSON.stringify(plain)},
    deep: '${JSON.stringify(deep)}', sorts: [JSON.stringify(sort)] };
  const file = new File(['%PDF-1.7'], 'a.pdf', { type: 'application/pdf' });
  const form = { sort, tags: ['a'], count: 2, files: [file] };
  const raw = new Blob(['a=b']);

  const results = await Promise.all([
    orval.shopFind('[1,2]', { ...query, none: [], page: null }),
    orval.shopSend(form), orval.shopSort(sort), orval.shopPut(file), orval.shopHook(raw),
    hey.shopFind({ path: { ids: '[1,2]' }, query: { ...query, none: [], page: null } }),
    hey.shopSend({ body: form }), hey.shopSort({ body: sort }),
    hey.shopPut({ body: file }), hey.shopHook({ body: raw }),
  ]);
  console.log(JSON.stringify(results.map((result) => result.data ?? Object(result).error)));`;

it('delivers every input through the clients of orval and hey-api', async () => {
  const work = fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-clients-'));
  onTestFinished(() => fs.rmSync(work, { recursive: true, force: true }), 120_000);
  const { cwd, env, run } = createTestUserShell(work, 'clients');
  env.PATH = path.dirname(process.execPath) + path.delimiter + env.PATH;
  await using services = await startServices([implement(api, { handlers })]);
  const baseUrl = services.address('shop');

  const orval = { target: './orval.ts', client: 'fetch', baseUrl, urlEncodeParameters: true };
  const config = { shop: { input: './openapi.json', output: orval } };
  const files = {
    'package.json': '{ "type": "module" }',
    'openapi.json': JSON.stringify(openApi([api])),
    'orval.config.mjs': `export default ${JSON.stringify(config)};`,
    'use.ts': program,
  };
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(path.join(cwd, name), text);
  await run(
    'npm install --ignore-scripts orval@8.53.0 @hey-api/openapi-ts@0.99.0 typescript@6 @types/node@26',
  );
  await run('npx orval && npx openapi-ts -i ./openapi.json -o hey');
  await run(
    'npx tsc --noEmit --strict --skipLibCheck --module preserve --target es2024 --types node use.ts',
  );

  const delivered = [
    { ...plain, ids: [1, 2], deep, sorts: [sort], none: [], owner: null, page: null },
    { sort, tags: ['a'], count: 2, files: ['a.pdf application/pdf'] },
    sort,
    'application/pdf %PDF-1.7',
    'a=b',
  ];
  const printed = await run(`node ${repositoryRoot}/src/cli/bin.mjs node use.ts ${baseUrl}`);
  expect(JSON.parse(printed)).toEqual([...delivered, ...delivered]);
});

import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import { TestFolder, testWaitTimeoutMs } from '../testing/harness.ts';

/** Tests the console's screens and the commands for jobs, events, sagas and databases, on one topology. */

const mail = `
  import { defineJob, withJobs } from '${import.meta.resolve('holdfast/jobs')}';
  import { z } from '${import.meta.resolve('zod')}';
  const Send = defineJob('send', z.string());
  const effect = (job) => Promise.reject(new Error('no ' + job.payload));
  const http = (_, { database }) => database.schedule(Send, 'wishes', { key: 'org:7', cron: '0 0 2 1 *' });
  export default withJobs({ name: 'mail', errorBody: ({ message }) => ({ detail: message }), http }, {
    jobs: { send: { on: Send, attemptsMax: 1, effect } },
    schedules: { yearly: { cron: '0 0 1 1 *', handle: (_, { tx }) => tx.enqueue(Send, 'news') } },
  });`;

const from = (name: string): string => `from '${import.meta.resolve(`holdfast/${name}`)}';`;

const contracts = `
  import { defineApi } ${from('api')}
  import { defineEvent } ${from('events')}
  import { z } from '${import.meta.resolve('zod')}';
  export const Till = defineApi('till', {
    sell: { http: 'POST /sales', input: z.string(), summary: 'Sells' },
  });
  export const Sold = defineEvent('till.sold', z.string(), (item) => item);`;

const till = `
  import { implement } ${from('api')}
  import { Sold, Till } from './contracts.ts';
  const effect = ({ payload }) => Promise.reject(new Error('no ' + payload));
  export default implement(Till, {
    publishes: [Sold],
    consumers: { stock: { on: Sold, attemptsMax: 1, effect } },
    handlers: { sell: (item, { database }) => database.exclusively((tx) => tx.publish(Sold, item)) },
  });`;

const imports = `import { defineApi, defineSaga, implement } from 'holdfast';
const page = defineSaga('page').waitFor('approval', { timeoutMs: ({ input }) => (input === 0 ? 1 : 1e9) });
const file = defineSaga('file').child('first-page', { saga: page });
const batch = defineSaga('batch').each('files', { saga: file, items: () => [0, 1, 2, 3], concurrency: 2 });
export default implement(defineApi('imports', { ping: {} }), {
  sagas: { batch },
  handlers: { ping() {} },
  http: (app, { sagas }) => void app.post('/batches', () => sagas.batch.start(null)),
});`;

const notes = `
  const sql = 'WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < ?) SELECT max(i) FROM n';
  const slow = { sql, parameters: [20_000] };
  export default {
    name: 'notes',
    database: { migrations: [] },
    http(app, { database }) {
      app.post('/reading', async () => {
        setInterval(() => database.executeQuery(slow), 50);
        return {};
      });
    },
  };`;

const plain = "export default { name: 'plain' };";

const folder = new TestFolder(`
  import { Till } from './contracts.ts';
  export default {
    services: {
      mail: { module: './mail.ts' },
      till: { module: './till.ts', api: Till },
      imports: { module: './imports.ts' },
      notes: { module: './notes.ts' },
      plain: { module: './plain.ts' },
    },
    registry: { port: 0 }, gateway: { port: 0 }, console: { port: 0 }, collector: false,
  };`);
let browser: Browser;
let address: string;

beforeAll(async () => {
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(
    join(import.meta.dirname, '../../..'),
    join(folder.path, 'node_modules/holdfast'),
    'junction',
  );
  folder.write('package.json', '{ "type": "module" }');
  for (const [name, text] of Object.entries({ mail, contracts, till, imports, notes, plain })) {
    folder.write(`${name}.ts`, text);
  }

  const up = await folder.up();
  address = /See it all: (\S+)/.exec(up.out)?.[1] ?? '';
  browser = await openBrowser();
});

afterAll(async () => {
  await browser?.close();
  await folder.close();
});

async function openScreen(name: string, url = address): Promise<Page> {
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  page.setDefaultTimeout(testWaitTimeoutMs);
  await page.goto(url);
  await page.getByRole('link', { name }).click();
  return page;
}

it('the console and the command line show queues and dead letters, and act on them', async () => {
  const jobs = (...args: string[]) => folder.run('jobs', ...args);
  const shown = (...args: string[]) => expect.poll(async () => (await jobs(...args)).out);

  const { id } = JSON.parse((await jobs('run', 'mail', 'send', '"tea"', '--json')).out);
  await shown('ls').toMatch(
    /send( +0){4} +1 .*yearly +0 0 1 1 \* \(UTC\) +\d+-01-01T00.* send +1 +no tea/s,
  );
  await shown('show', 'mail', id).toMatch(/state +dead.*payload +"tea"/s);
  expect((await jobs('retry', 'mail', 'all')).out).toBe('Retrying 1 job.\n');
  await shown('ls', 'mail', 'send').toMatch(new RegExp(`${id} +dead`));
  expect((await jobs('cancel', 'mail', id)).out).toBe('Cancelled 1 job.\n');
  expect(await jobs('run', 'mail', 'send', '7')).toMatchObject({
    code: 1,
    err: expect.stringContaining('schema'),
  });

  const page = await openScreen('Jobs');
  const runs = [];
  page.on('request', (request) => request.url().endsWith('/run') && runs.push(request));
  await page.getByRole('button', { name: 'Run now' }).dblclick({ delay: 100 });
  const dead = page.getByRole('row', { name: /no news/ });
  await dead.waitFor();
  expect(await barriersOf(page, 'light')).toEqual([]);
  expect(runs).toHaveLength(1);
  await dead.getByRole('button', { name: 'Discard' }).click();
  await dead.waitFor({ state: 'detached' });
});

it('the console and the command line count keyed schedules, and find one', async () => {
  expect(await folder.output('jobs', 'ls')).toMatch(/send +1 schedule by key +\d+-01-02T00/);
  expect(await folder.output('jobs', 'ls', 'mail', 'send', 'org:7')).toMatch(
    /schedule +0 0 2 1 \* \(UTC\).*payload +"wishes"/s,
  );

  const page = await openScreen('Jobs');
  await page.getByRole('row', { name: /send.*1 by key/ }).waitFor();
  const find = async (key: string, shown: string): Promise<void> => {
    await page.getByLabel('Key of a schedule of send').fill(key);
    await page.getByRole('button', { name: 'Find', exact: true }).click();
    await page.getByText(shown).waitFor();
  };
  await find('org:8', 'mail has no schedule of send with the key org:8.');
  await find('org:7', '0 0 2 1 * (UTC)');
  expect(await barriersOf(page, 'light')).toEqual([]);
});

it('Jobs gives the reason of a service with its own error format, and names a stopped one', async () => {
  const page = await openScreen('Jobs');
  await page.route('**/yearly/run', (route) =>
    route.continue({ url: route.request().url().replace('yearly', 'monthly') }),
  );
  await page.getByRole('button', { name: 'Run now' }).click();
  await page.getByText(/no .*monthly/).waitFor();

  await folder.run('stop', 'mail');
  onTestFinished(() => folder.run('start', 'mail'));
  const later = await openScreen('Jobs');
  await later.getByText('mail did not respond, so its jobs and schedules are unknown.').waitFor();
  expect(await later.locator('main').innerText()).not.toContain('No service has jobs');
  expect(await barriersOf(later, 'dark')).toEqual([]);
});

it('the console and the command line show operations, lag and dead letters', async () => {
  expect(Object.keys(JSON.parse((await folder.run('openapi')).out).paths)).toEqual(['/sales']);
  expect(await folder.run('openapi', 'plain')).toMatchObject({
    code: 2,
    err: expect.stringMatching(/no contract/),
  });
  const sales = `http://127.0.0.1:${(await folder.row('gateway')).port}/sales`;
  expect((await fetch(sales, { method: 'POST', body: '"tea"' })).status).toBe(204);

  const page = await openScreen('APIs');
  for (const name of [
    /^sell POST \/sales public .* Sells$/,
    /^till\/stock 0 /,
    '1 stock till.sold tea 1 no tea',
  ]) {
    await page.getByRole('row', { name }).waitFor();
  }
  expect(await barriersOf(page, 'light')).toEqual([]);

  const events = (...args: string[]) => folder.run('events', ...args);
  const listed = { code: 0, out: expect.stringMatching(/till +1 +stock +till.sold +tea +1 +no tea/) };
  expect(await events('ls')).toMatchObject(listed);
  expect((await events('retry', 'till', 'all')).out).toBe('Retrying 1 dead letter.\n');
  await expect.poll(() => events('skip', 'till', '1')).toMatchObject({ code: 0 });
  expect(await events('skip', 'till', '1')).toMatchObject({
    code: 1,
    err: 'till has no dead letter 1.\n',
  });
  expect((await events('forget', 'till', 'till/stock')).out).toBe('Forgot till/stock.\n');
  expect((await events('skip', 'till')).code).toBe(2);
});

it('transactions show and the console give the tree of a saga and its progress', async () => {
  const { port } = await folder.row('imports-1');
  const id = await (await fetch(`http://127.0.0.1:${port}/batches`, { method: 'POST' })).text();
  const show = async () => (await folder.run('transactions', 'show', id)).out;
  await expect
    .poll(show)
    .toMatch(/files: 1 of 4 committed, 2 active.*#1 file.*first-page: 0 of 1.*#0 page/s);

  const page = await openScreen('Transactions', (await folder.run('console')).out.trim());
  await page.getByRole('link', { name: id.slice(0, 8) }).click();
  const chosen = page.getByRole('region', { name: 'Selected transaction' });
  await chosen.getByText('1 of 4 committed, 2 active').waitFor();
  expect(await barriersOf(page, 'light')).toEqual([]);

  await chosen.getByRole('button', { name: 'Cancel and compensate' }).click();
  await chosen.getByText('State: aborted.').waitFor();
});

it('the State screen shows the role, share of reads and slowest statements of a database', async () => {
  const { port } = await folder.row('notes-1');
  expect((await fetch(`http://127.0.0.1:${port}/reading`, { method: 'POST' })).status).toBe(200);

  const page = await openScreen('State');
  await page.getByRole('row', { name: /^notes.sqlite primary – – [\d.]+ 100 %$/ }).waitFor();
  await page.getByText('Slowest statements of notes').click();
  await page
    .getByRole('row', { name: /^WITH n\(i\) .* i < \?\) SELECT max\(i\) FROM n \d+ [\d.]+ ms/ })
    .waitFor();
  expect(await barriersOf(page, 'light')).toEqual([]);
});

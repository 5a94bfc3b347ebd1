import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../application/service/testing/browser/index.ts';
import { startTimeoutMs, TestFolder } from './testing/harness.ts';

const config = `export default {
  registry: { port: 0 }, gateway: { port: 0 }, collector: { port: 0 }, console: { port: 0 },
  services: { imports: { module: './imports.ts' } },
};`;

const service = `import { defineApi, defineSaga, implement } from 'holdfast';
const page = defineSaga('page').waitFor('approval', { timeoutMs: ({ input }) => (input === 0 ? 1 : 1e9) });
const file = defineSaga('file').child('first-page', { saga: page });
const batch = defineSaga('batch').each('files', { saga: file, items: () => [0, 1, 2, 3], concurrency: 2 });
export default implement(defineApi('imports', { ping: {} }), {
  sagas: { batch },
  handlers: { ping() {} },
  http: (app, { sagas }) => void app.post('/batches', () => sagas.batch.start(null)),
});`;

it(
  'transactions show and the console give the tree of a saga and its progress',
  async () => {
    const folder = new TestFolder();
    onTestFinished(() => folder.close());
    mkdirSync(join(folder.path, 'node_modules'));
    symlinkSync(join(import.meta.dirname, '../..'), join(folder.path, 'node_modules/holdfast'), 'junction');
    folder.write('package.json', '{ "type": "module" }');
    folder.write('holdfast.config.ts', config);
    folder.write('imports.ts', service);
    await folder.up();

    const { port } = await folder.row('imports-1');
    const id = await (await fetch(`http://127.0.0.1:${port}/batches`, { method: 'POST' })).text();
    const show = async () => (await folder.run('transactions', 'show', id)).out;
    await expect
      .poll(show)
      .toMatch(/files: 1 of 4 committed, 2 active.*#1 file.*first-page: 0 of 1.*#0 page/s);

    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    await page.goto((await folder.run('console')).out.trim());
    await page.getByRole('link', { name: 'Transactions' }).click();
    await page.getByRole('link', { name: id.slice(0, 8) }).click();
    const chosen = page.getByRole('region', { name: 'Selected transaction' });
    await chosen.getByText('1 of 4 committed, 2 active').waitFor();
    expect(await barriersOf(page, 'light')).toEqual([]);

    await chosen.getByRole('button', { name: 'Cancel and compensate' }).click();
    await chosen.getByText('State: aborted.').waitFor();
  },
  3 * startTimeoutMs,
);

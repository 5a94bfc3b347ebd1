import { expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../application/service/testing/browser/index.ts';
import { startTimeoutMs, TestFolder, testWaitTimeoutMs } from './testing/harness.ts';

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

const config = `
  import { Till } from './contracts.ts';
  export default {
    services: { till: { module: './till.ts', api: Till }, plain: { module: './plain.ts' } },
    registry: { port: 0 }, gateway: { port: 0 }, console: { port: 0 }, collector: false,
  };`;

it(
  'the console and the command line show operations, lag and dead letters',
  async () => {
    const folder = new TestFolder(config);
    onTestFinished(() => folder.close());
    folder.write('contracts.ts', contracts);
    folder.write('till.ts', till);
    folder.write('plain.ts', "export default { name: 'plain' };");
    expect(Object.keys(JSON.parse((await folder.run('openapi')).out).paths)).toEqual(['/sales']);
    expect(await folder.run('openapi', 'plain')).toMatchObject({
      code: 2,
      err: expect.stringMatching(/no contract/),
    });
    const [up, browser] = await Promise.all([folder.up(), openBrowser()]);
    onTestFinished(() => browser.close());
    const sales = `http://127.0.0.1:${(await folder.row('gateway')).port}/sales`;
    expect((await fetch(sales, { method: 'POST', body: '"tea"' })).status).toBe(204);

    const page = await browser.newPage();
    page.setDefaultTimeout(testWaitTimeoutMs);
    await page.goto(/See it all: (\S+)/.exec(up.out)?.[1] ?? '');
    await page.getByRole('link', { name: 'APIs' }).click();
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
    await expect
      .poll(() => events('skip', 'till', '1'), { timeout: testWaitTimeoutMs })
      .toMatchObject({ code: 0 });
    expect(await events('skip', 'till', '1')).toMatchObject({
      code: 1,
      err: 'till has no dead letter 1.\n',
    });
    expect((await events('forget', 'till', 'till/stock')).out).toBe('Forgot till/stock.\n');
    expect((await events('skip', 'till')).code).toBe(2);
  },
  startTimeoutMs,
);

import { expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../application/service/testing/browser/index.ts';
import { startTimeoutMs, TestFolder, testWaitTimeoutMs } from './testing/harness.ts';

it(
  "the State screen shows the role, the share of reads and the slowest statements of a service's database",
  async () => {
    const folder = new TestFolder(`
      import { defineConfig } from '${new URL('../operations/topology/index.ts', import.meta.url)}';
      export default defineConfig({
        services: { notes: { module: './notes.ts' } },
        registry: { port: 0 }, gateway: { port: 0 }, console: { port: 0 }, collector: false,
      });`);
    onTestFinished(() => folder.close());
    folder.write(
      'notes.ts',
      `const sql = 'WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < ?) SELECT max(i) FROM n';
      const slow = { sql, parameters: [20_000] };
      export default {
        name: 'notes',
        database: { migrations: [] },
        http: (app, { database }) => void setInterval(() => database.executeQuery(slow), 50),
      };`,
    );
    const [up, browser] = await Promise.all([folder.up(), openBrowser()]);
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(testWaitTimeoutMs);
    await page.goto(/See it all: (\S+)/.exec(up.out)?.[1] ?? '');
    await page.getByRole('link', { name: 'State' }).click();
    await page.getByRole('row', { name: /^notes.sqlite primary – – [\d.]+ 100 %$/ }).waitFor();
    await page.getByText('Slowest statements of notes').click();
    await page
      .getByRole('row', { name: /^WITH n\(i\) .* i < \?\) SELECT max\(i\) FROM n \d+ [\d.]+ ms/ })
      .waitFor();
    expect(await barriersOf(page, 'light')).toEqual([]);
  },
  startTimeoutMs,
);

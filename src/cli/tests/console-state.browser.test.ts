import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import { systemConfigText, TestFolder, testWaitTimeoutMs } from '../testing/harness.ts';

/** Tests the console's State screen against three real replicas of a causal store. */

let folder: TestFolder;
let browser: Browser;
let page: Page;

beforeAll(async () => {
  folder = new TestFolder(systemConfigText('kvs', 'collector: false, console: { port: 0 }'));
  const [up, opened] = await Promise.all([folder.up(), openBrowser()]);
  browser = opened;
  page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(testWaitTimeoutMs);
  await page.goto(/See it all: (\S+)/.exec(up.out)?.[1] ?? '');
  await page.getByRole('link', { name: 'Console' }).click();
  await page.getByRole('link', { name: 'State' }).click();
});

afterAll(async () => {
  await browser?.close();
  await folder?.close();
});

it('the State screen shows no lag and the same value at every idle replica', async () => {
  const { port } = await folder.row('kvs-1');
  await fetch(`http://127.0.0.1:${port}/kvs/greeting`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: '{"value":"hello"}',
  });
  await page.getByRole('searchbox', { name: 'Key of kvs' }).fill('greeting');
  for (const replica of ['kvs-1', 'kvs-2', 'kvs-3']) {
    await page.getByRole('row', { name: new RegExp(`^${replica}( \\d+){3} none$`) }).waitFor();
    await page.getByRole('row', { name: new RegExp(`^${replica} "hello" \\d\\d:`) }).waitFor();
  }
  for (const scheme of ['light', 'dark'] as const) expect(await barriersOf(page, scheme)).toEqual([]);
});

it('the State screen shows a paused replica as not responding until it resumes', async () => {
  await folder.run('pause', 'kvs-2');
  await page.getByRole('row', { name: 'kvs-2 – – – not responding' }).waitFor();
  await folder.run('resume', 'kvs-2');
  await page.getByRole('row', { name: /^kvs-2( \d+){3} none$/ }).waitFor();
});

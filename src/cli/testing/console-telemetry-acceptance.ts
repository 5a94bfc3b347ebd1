import { randomBytes } from 'node:crypto';
import type { Browser, Page } from 'playwright-core';
import { expect, it } from 'vitest';
import type { TestFolder } from './harness.ts';

interface OpenConsole {
  readonly folder: TestFolder;
  readonly browser: Browser;
  readonly page: Page;
  /** The console's URL, including the access token. */
  readonly address: string;
  go(screen: 'Logs' | 'Requests'): Promise<void>;
}

/**
 * Tests the console's screens for logs and requests. It reuses the systems that the calling test has started,
 * because they are slow to start.
 */
export function defineConsoleTelemetryTests(running: () => OpenConsole): void {
  it('polls the log counts in the live view, but not in a frozen view', async () => {
    const { browser, address } = running();
    const other = await browser.newPage();
    await other.clock.install();
    await other.goto(address);
    const counts = /\/logs\/counts/;
    let asked = 0;
    other.on('request', (request) => {
      if (counts.test(request.url())) asked += 1;
    });
    await other.goto(new URL('/logs', address).href);
    // A real click waits for animation frames, which the fake clock blocks.
    const click = (name: string) =>
      Promise.all([
        other.waitForRequest(counts),
        other.getByRole('button', { name }).dispatchEvent('click'),
      ]);
    await click('Freeze view');
    const before = asked;
    await other.clock.runFor(60_000);
    expect(asked).toBe(before);
    await click('Go live');
    await Promise.all([other.waitForRequest(counts), other.clock.runFor(10_000)]);
    await other.close();
  });

  it('shows the log lines it missed, in time order, when following resumes', async () => {
    const { folder, page, go } = running();
    await go('Logs');
    await page.getByRole('button', { name: 'Stop following' }).click();
    const atMs = Date.now();
    await say(folder, 'said meanwhile', atMs);
    expect(await page.getByText('said meanwhile').count()).toBe(0);
    await page.getByRole('button', { name: 'Follow' }).click();
    await page.getByText('said meanwhile').waitFor();
    // Records can arrive out of order.
    await say(folder, 'said before that', atMs - 1);
    await page.getByText('said before that').waitFor();
    const lines = page.locator('.lines code').filter({ hasText: /^said / });
    expect(await lines.allInnerTexts()).toEqual(['said meanwhile', 'said before that']);
    // A pause after a word must not drop the trailing space from the search box.
    const search = page.getByRole('searchbox', { name: 'Search logs' });
    await search.pressSequentially('said ');
    await page.waitForURL(/text=said/);
    await search.pressSequentially('meanwhile');
    expect(await search.inputValue()).toBe('said meanwhile');
  });

  it('adds late spans to a recent open trace, and does not poll an old trace', async () => {
    const { folder, browser, address } = running();
    const trace = 'c';
    const stepOf = (tab: Page, name: string) => tab.getByRole('listitem').filter({ hasText: name });
    const open = async (aheadMs: number): Promise<Page> => {
      const tab = await browser.newPage();
      await tab.clock.install({ time: Date.now() + aheadMs });
      await tab.goto(address);
      await tab.goto(new URL(`/requests/${trace.repeat(32)}`, address).href);
      await stepOf(tab, 'GET first').waitFor();
      return tab;
    };
    const step = { service: 'echo-b', kind: 2, durationMs: 5, trace };
    await sendSpan(folder, { ...step, name: 'GET first' });
    // This tab's clock is behind, so the trace counts as recent.
    const early = await open(-60_000);
    await sendSpan(folder, { ...step, name: 'GET second' });
    await stepOf(early, 'GET second').waitFor();
    await early.close();
    const late = await open(60_000);
    let asked = 0;
    late.on('request', (request) => {
      if (request.url().includes('/traces/')) asked += 1;
    });
    await late.clock.runFor(60_000);
    expect(asked).toBe(0);
    await late.close();
  });

  it('lists application requests, and platform requests only on demand', async () => {
    const { folder, page, go } = running();
    // This span resembles a service's long poll of another service.
    await sendSpan(folder, { service: 'echo-b', name: 'GET news', kind: 3, durationMs: 2_000 });
    const { port } = await folder.row('toystore-1');
    for (let count = 0; count < 100; count++) await fetch(`http://127.0.0.1:${port}/products/Tux`);
    // The registry keeps the trace of a renewal only if it failed or was slow.
    const renewal = { service: 'registry', name: 'PUT /v1/services/a', kind: 2, durationMs: 600 };
    await sendSpan(folder, { ...renewal, trace: '7' });
    await go('Requests');
    const renewals = page.getByRole('link', { name: /^PUT \/v1\/services\// });
    await page.getByRole('link', { name: 'GET /products/:name' }).first().waitFor();
    const waits = page.getByRole('link', { name: 'GET news' });
    expect(await renewals.count()).toBe(0);
    expect(await waits.count()).toBe(0);
    await page.getByRole('link', { name: 'Include platform requests' }).click();
    await renewals.first().waitFor();
    await page.getByRole('link', { name: 'Slower than 100 ms' }).click();
    await waits.waitFor();
    await page.getByRole('link', { name: 'Include platform requests' }).click();
    await waits.waitFor({ state: 'detached' });
  });
}

async function sendSpan(
  folder: TestFolder,
  span: {
    readonly service: string;
    readonly name: string;
    readonly kind: number;
    readonly durationMs: number;
    /** One hex digit. */
    readonly trace?: string;
  },
): Promise<void> {
  const { service, name, kind, durationMs, trace = 'a' } = span;
  const endMs = Date.now();
  const times = {
    startTimeUnixNano: `${endMs - durationMs}000000`,
    endTimeUnixNano: `${endMs}000000`,
  };
  const spanId = randomBytes(8).toString('hex');
  const spans = [{ traceId: trace.repeat(32), spanId, name, kind, ...times }];
  const attributes = [{ key: 'service.name', value: { stringValue: service } }];
  await send(folder, 'traces', { resourceSpans: [{ resource: { attributes }, scopeSpans: [{ spans }] }] });
}

async function say(folder: TestFolder, body: string, atMs: number): Promise<void> {
  const logRecords = [{ timeUnixNano: `${atMs}000000`, severityNumber: 9, body: { stringValue: body } }];
  const attributes = [{ key: 'service.name', value: { stringValue: 'echo-a' } }];
  await send(folder, 'logs', { resourceLogs: [{ resource: { attributes }, scopeLogs: [{ logRecords }] }] });
}

/** Sends telemetry, and resolves when the collector has accepted it. */
async function send(folder: TestFolder, signal: 'traces' | 'logs', body: object): Promise<void> {
  const { port } = await folder.row('collector');
  const answer = await fetch(`http://127.0.0.1:${port}/v1/${signal}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  expect(answer.status).toBe(200);
}

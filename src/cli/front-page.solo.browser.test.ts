import { execSync } from 'node:child_process';
import type { Browser, Page } from 'playwright-core';
import { request } from 'undici';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { barriersOf, openBrowser } from '../application/service/testing/browser/index.ts';
import { systemConfigText, TestFolder } from './testing/harness.ts';

/** Uses the front page of the four example systems, on real processes. */

vi.setConfig({ testTimeout: 180_000, hookTimeout: 240_000 });
const patiently = { timeout: 60_000, interval: 250 };
const systems = ['echo', 'kvs', 'toystore', 'barbershop'];

let folder: TestFolder;
let browser: Browser;
let page: Page;
let output: string;
let address: URL;
let gateway: string;

beforeAll(async () => {
  const servers = 'collector: false, console: { port: 0 }';
  folder = new TestFolder(systemConfigText(systems, servers, { authen: 1, booking: 1 }));
  const up = folder.start(['up']);
  await up.sees(/All \d+ are ready[\s\S]*Ctrl-C stops/, 200_000);
  output = up.out;
  address = new URL(/See it all: (\S+)/.exec(output)[1]);
  gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;

  browser = await openBrowser();
  page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(70_000);
});

afterAll(async () => {
  await browser?.close();
  await folder?.close();
});

const region = (name) => page.getByRole('region', { name, exact: true });
const textOf = (name) => expect.poll(() => region(name).innerText(), patiently);
const states = async () => new Set((await folder.rows()).map(({ state }) => state));

async function openExperiment(system) {
  await page.goto(address.href);
  await region(system).getByRole('link', { name: 'Experiment' }).press('Enter');
  await region('Steps').waitFor();
}

/** Presses a step by keyboard, and resolves to what the page then says of it. */
async function step(number) {
  const item = region('Steps')
    .getByRole('listitem')
    .nth(number - 1);
  await item.getByRole('button').press('Enter');
  return item.locator('output:is([data-state=done], [data-state=failed])').textContent();
}

async function expectAccessible() {
  await page.setViewportSize({ width: 390, height: 800 });
  expect(await barriersOf(page, 'dark')).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  await page.setViewportSize({ width: 1280, height: 800 });
  expect(await barriersOf(page, 'light')).toEqual([]);
}

describe('without the token', () => {
  it('the start ends with one address', () => {
    const closingBlock = output.slice(0, output.indexOf('Ctrl-C stops')).split('\n\n').at(-1);
    expect(closingBlock.match(/http:\S+/g)).toEqual([address.href]);
  });

  it('the gateway leads to the introduction, which says how to go on', async () => {
    await page.goto(gateway);

    for (const system of systems) await textOf(system).toMatch(/Up: (\d) of \1 processes/);
    await page.getByText('need your token').waitFor();
    expect(await page.getByRole('link', { name: 'Experiment' }).count()).toBe(0);
    await expectAccessible();
  });

  it('the links lead to each page, guide and list of requirements', async () => {
    await page.goto(gateway);
    await region('echo').waitFor();
    const links = await page.locator('.system footer a').evaluateAll((all) => all.map(({ href }) => href));

    expect(links).toHaveLength(12);
    for (const link of links) {
      if (link.includes('.md')) {
        await page.goto(link);
        await page.locator(`.manual ${new URL(link).hash || 'h1'}`).waitFor();
      } else {
        expect((await fetch(link)).status, link).toBe(200);
      }
    }
  });

  it('other paths, methods and host names of the gateway stay 404', async () => {
    expect((await fetch(`${gateway}/nothing`)).status).toBe(404);
    expect((await fetch(gateway, { method: 'POST' })).status).toBe(404);
    expect((await request(gateway, { headers: { host: 'shop.example' } })).statusCode).toBe(404);
  });

  it.each([
    ['GET', '/start?token=wrong', 200],
    ['GET', '/api/showcases', 200],
    ['GET', '/manual/..%2fpackage.json', 404],
    ['GET', '/api/showcases/kvs/experiment', 401],
    ['GET', '/api/showcases/barbershop/demo', 401],
    ['POST', '/api/showcases/barbershop/demo/demo-owner', 401],
    ['POST', '/api/experiments/any/0', 401],
  ])('%s %s responds %i, and does not reveal the token', async (method, path, status) => {
    const response = await fetch(address.origin + path, { method, headers: { origin: address.origin } });

    expect(response.status).toBe(status);
    expect([...response.headers, await response.text()].join()).not.toContain(
      address.searchParams.get('token'),
    );
  });
});

describe('the experiments', () => {
  it('echo: B responds 503 while A is slow or stopped, and stays up', async () => {
    const { pid } = await folder.row('echo-b-1');
    await openExperiment('echo');

    expect(await step(1)).toMatch(/HTTP: 200 .* gRPC: 200/);
    await textOf("A's log").toMatch(/procedure=Echo status=ok/);
    await textOf("B's log").toMatch(/endpoint=\/call-echo status=ok/);
    expect(await step(2)).toMatch(/HTTP: 503 .*timed out.* gRPC: 503 .*timed out.* check: 200/);
    expect(await step(3)).toMatch(/HTTP: 503 .*is down.* gRPC: 503 .*is down.* check: 200/);
    await expectAccessible();
    expect(await step(4)).toMatch(/HTTP: 200 .* gRPC: 200/);
    await textOf('echo-b-1').toContain(`ready, pid ${pid}`);
  });

  it('kvs: both sides of a partition accept writes, refuse newer metadata, and converge', async () => {
    await openExperiment('kvs');

    expect(await step(1)).toContain('201');
    await textOf('kvs-3').toContain('"red"');
    expect(await step(2)).toBe('kvs-3 is cut off.');
    expect(await step(3)).toMatch(/"green" at kvs-1: 200.*"blue" at kvs-3: 200/);
    await textOf('kvs-2').toMatch(/"green"\s+vector(\s+\d+){3}/);
    expect(await step(4)).toMatch(/Ben read at kvs-3: 200 "blue". Ada read at kvs-3: 503/);

    const curl = await region('Requests').locator('code').first().textContent();
    expect(execSync(`${curl} -s`).toString()).toContain('Causal dependencies not satisfied');
    await expectAccessible();
    expect(await step(5)).toBe('All 3 replicas hold "blue".');
  });

  it('toystore: a purchase survives the leader, which catches up later', async () => {
    await openExperiment('toystore');

    expect(await step(1)).toBe('100 in stock (cache miss). 100 in stock (cache hit).');
    expect(await step(2)).toMatch(/Order #0 .* 99 in stock \(cache miss\)/);
    await textOf('toystore-order-3').toContain('leader');
    expect(await step(3)).toMatch(/order-3 led .* Now toystore-order-[12] leads .* Order #1/);
    await textOf('toystore-order-3').toMatch(/stopped[\s\S]*#0 Tux$/);
    await expectAccessible();
    expect(await step(4)).toBe('All 3 order books end with #1 Lego.');
  });

  it('barbershop: a chat and a deletion survive kills, and no throwaway user stays', async () => {
    const barbers = async () => (await fetch(`${gateway}/authen/users/list/employee`)).text();
    await openExperiment('barbershop');

    const turns = (await step(1)).match(/chat-\d/g);
    expect(turns.slice(0, 3).sort()).toEqual(['chat-1', 'chat-2', 'chat-3']);
    expect(turns.slice(3)).toEqual(turns.slice(0, 3));
    expect(await step(2)).toContain('sent 3 and Lee received 3');
    expect(await step(3)).toContain('was killed. Kim sent 9 and Lee received 9: 0 lost, 0 repeated.');
    await textOf('Live processes').toMatch(/reconnections\s+[1-9]/);
    expect(await step(4)).toBe('The step erase-chats is being retried.');
    await expectAccessible();
    expect(await step(5)).toMatch(/is committed.*Invalid credentials/);
    await textOf("The steps of Kim's deletion").toContain('erase-account: done');

    expect(await barbers()).toContain('Throwaway');
    await page.goto('about:blank');
    await expect.poll(barbers, patiently).not.toContain('Throwaway');
  });

  it('the picture shows what a terminal does, and the button heals that too', async () => {
    await openExperiment('kvs');
    const { pid } = await folder.row('kvs-1');

    await folder.run('kill', 'kvs-1');
    await textOf('kvs-1').toMatch(new RegExp(`ready, pid (?!${pid}\\b)`));
    await folder.run('stop', 'kvs-2');
    await textOf('kvs-2').toContain('stopped');

    await page.getByRole('button', { name: 'Heal everything' }).press('Enter');
    await page.getByText('processes are ready').waitFor();
    expect(await states()).toEqual(new Set(['ready']));
  });

  it('a step names the one that it needs, and a fault heals those of another tab first', async () => {
    const otherTab = await browser.newPage();
    await otherTab.goto(`${address.origin}/start/echo${address.search}`);
    await otherTab.getByRole('button', { name: 'Stop', exact: true }).click();
    await otherTab.getByText('A is stopped.').waitFor();

    await openExperiment('kvs');
    expect(await step(4)).toBe('kvs-3 is connected. Go on from "Cut kvs-3 off".');
    expect(await step(2)).toBe('kvs-3 is cut off.');
    expect(await states()).toEqual(new Set(['ready']));
    await otherTab.close();
  });

  it.each([
    ['its page is left', () => page.goto('about:blank')],
    ['the console dies', () => folder.run('kill', 'console')],
  ])('the faults of an experiment end when %s', async (_, end) => {
    await openExperiment('echo');
    await page.getByRole('button', { name: 'Stop', exact: true }).click();
    await page.getByText('A is stopped.').waitFor();
    expect(await states()).toContain('stopped');

    await end();
    await expect.poll(states, patiently).toEqual(new Set(['ready']));
  });
});

import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { request } from 'undici';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

/** Uses the front page of the four example systems, on real processes. */

vi.setConfig({ hookTimeout: 240_000 });
const patiently = { interval: 250 };
const systems = ['echo', 'kvs', 'toystore', 'barbershop'];

let folder: TestFolder;
let browser: Browser;
let page: Page;
let output: string;
let address: URL;
let gateway: string;

beforeAll(async () => {
  const servers = 'collector: false, console: { port: 0 }';
  folder = new TestFolder(systemConfigText(systems, servers, { booking: 1 }));
  const up = folder.start(['up']);
  await up.sees(/All \d+ are ready[\s\S]*Ctrl-C stops/, 200_000);
  output = up.out;
  address = new URL(/See it all: (\S+)/.exec(output)[1]);
  gateway = `http://127.0.0.1:${(await folder.row('gateway')).port}`;

  browser = await openBrowser();
  // These tests read the present after each step, so its replay must not play by itself.
  page = await browser.newPage({ viewport: { width: 1280, height: 800 }, reducedMotion: 'reduce' });
  page.setDefaultTimeout(70_000);
});

afterAll(async () => {
  await browser?.close();
  await folder?.close();
});

const region = (name) => page.getByRole('region', { name, exact: true });
const textOf = (name) => expect.poll(() => region(name).innerText(), patiently);
const states = async () => new Set((await folder.rows()).map(({ state }) => state));

async function openExperiment(system, question = 'Experiment') {
  await page.goto(address.href);
  // Leaving a page heals what it broke.
  await expect.poll(states, patiently).toEqual(new Set(['ready']));
  await region(system).getByRole('link', { name: question }).first().press('Enter');
  await region('Steps').waitFor();
}

const stepItem = (number) =>
  region('Steps')
    .getByRole('listitem')
    .nth(number - 1);

/** Presses a step by keyboard, and resolves to what the page then says of it, and whether it is green. */
async function press(number) {
  const item = stepItem(number);
  await item.getByRole('button').first().press('Enter');
  const text = await item
    .locator('output:is([data-state=done], [data-state=failed], [data-state=blocked])')
    .textContent();

  const colours = await item.evaluate((element) => [
    getComputedStyle(element, '::before').backgroundColor,
    getComputedStyle(document.querySelector('.state[data-ready=true]')).color,
  ]);
  return { text, isGreen: colours[0] === colours[1] };
}

async function step(number) {
  const { text, isGreen } = await press(number);
  expect(isGreen, text).toBe(true);
  // A first step may be pressed before the console has connected to all records.
  if (number > 1) await region('Messages').getByText('Key row').waitFor();
  return text.replace('As expected. ', '');
}

async function failingStep(number, verdict = /^Not as expected\. /) {
  const { text, isGreen } = await press(number);
  expect(isGreen, text).toBe(false);
  expect(text).toMatch(verdict);
  return text;
}

/** Polls the text of the replay, with its folds opened. */
const unfoldedMessages = () =>
  expect.poll(async () => {
    const folds = region('Messages').getByRole('button', { expanded: false });
    await folds.evaluateAll((buttons) => buttons[0]?.click());
    return region('Messages').innerText();
  }, patiently);

const blockedStep = (number) => failingStep(number, /^Not started\. /);

async function heal() {
  await page.getByRole('button', { name: 'Heal everything' }).press('Enter');
  await region('Steps').locator('header output[data-state=done]').waitFor();
}

/** Resolves to the boxes that a line of the picture crosses. */
const boxesOnLines = () =>
  page.locator('.picture').evaluate((picture) => {
    const points = [...picture.querySelectorAll('g path')].flatMap((path) =>
      Array.from({ length: 50 }, (_, index) => path.getPointAtLength((path.getTotalLength() * index) / 49)),
    );
    const crosses = (box, point) => {
      const { left, right, top, bottom } = box.getBoundingClientRect();
      const { x: pageX, y: pageY } = point.matrixTransform(picture.querySelector('svg').getScreenCTM());
      return pageX > left + 2 && pageX < right - 2 && pageY > top + 2 && pageY < bottom - 2;
    };
    const boxes = [...picture.querySelectorAll('.box')];
    return boxes.filter((box) => points.some((point) => crosses(box, point))).map((box) => box.ariaLabel);
  });

async function expectAccessible() {
  // Axe takes a button that is scrolled partly under the pinned picture for one that is too small.
  await page.evaluate('scrollTo(0, 0)');
  await page.setViewportSize({ width: 390, height: 800 });
  expect(await barriersOf(page, 'dark')).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
  await page.setViewportSize({ width: 1280, height: 800 });
  expect(await barriersOf(page, 'light')).toEqual([]);
}

async function expectReadablePicture() {
  await expectAccessible();
  await expect.poll(boxesOnLines).toEqual([]);

  await page.setViewportSize({ width: 390, height: 800 });
  await expect.poll(boxesOnLines).toEqual([]);
  const lastButton = region('Steps').getByRole('listitem').last().getByRole('button').first();
  await lastButton.evaluate((button) => button.scrollIntoView());
  const picture = await region('Processes').boundingBox();
  const button = await lastButton.boundingBox();
  expect(picture.y).toBeGreaterThanOrEqual(0);
  expect(picture.height).toBeLessThanOrEqual(480);
  // The picture is not scaled down, so its text stays legible.
  expect((await page.locator('.picture').boundingBox()).width).toBeGreaterThan(340);
  expect(button.y).toBeGreaterThan(picture.y + picture.height);
  await page.setViewportSize({ width: 1280, height: 800 });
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

  it('the links lead to each page, README, guide and list of requirements', async () => {
    await page.goto(gateway);
    await region('echo').waitFor();
    const links = await page.locator('.system footer a').evaluateAll((all) => all.map(({ href }) => href));

    expect(links).toHaveLength(16);
    for (const link of links) {
      if (link.includes('.md')) {
        await page.goto(link);
        await page.locator(`.manual ${new URL(link).hash || 'h1'}`).waitFor();
      } else {
        expect((await fetch(link)).status, link).toBe(200);
      }
    }
  });

  it("a guide leads to its system's design, with the diagram", async () => {
    await page.goto(`${address.origin}/start/manual/guides/echo.md`);
    await page.getByRole('link', { name: 'the design' }).click();

    await page.getByRole('heading', { name: 'One request' }).waitFor();
    await expect
      .poll(() => page.locator('.manual img').evaluate((image) => image.naturalWidth))
      .not.toBe(0);
    await page.getByText('systems/echo/service-b/call-a.ts calls the service').waitFor();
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
  it('echo: B responds 503 while A is slow or dead, and stays up', async () => {
    const { pid } = await folder.row('echo-b-1');
    await openExperiment('echo');

    expect(await blockedStep(4)).toContain('A runs already. Press step 3 first');
    expect(await step(1)).toMatch(/HTTP: 200 .* gRPC: 200/);
    await page.getByText("A's log").press('Enter');
    await page.getByText("B's log").press('Enter');
    await page.getByText(/procedure=Echo status=ok/).waitFor();
    await page.getByText(/endpoint=\/call-echo status=ok/).waitFor();
    expect(await step(2)).toMatch(/HTTP: 503 .*timed out.* gRPC: 503 .*timed out.* check: 200/);
    await textOf('Messages').toMatch(/echo-a-1 now waits 3 s.*gives up waiting for echo-a/s);
    await textOf('Messages').not.toMatch(/never arrived at echo-a-\d/);
    expect(await page.locator('.caption').innerText()).toMatch(/^Present/);
    await unfoldedMessages().toMatch(/responds 503.*echo-a-\d still finishes a call/s);
    await textOf('Messages').not.toMatch(/echo-a-\d responds/);
    expect(await step(3)).toMatch(/HTTP: 503 .*is down.* gRPC: 503 .*is down.* check: 200/);
    await expectReadablePicture();
    expect(await step(4)).toMatch(/HTTP: 200 .* gRPC: 200/);
    await textOf('echo-b-1').toContain(`ready, pid ${pid}`);

    // Nothing is broken any more, so the open page holds no drill.
    expect((await folder.run('drill', 'stop')).out).toMatch(/No drill/);
  });

  it('kvs: both sides of a partition accept writes, refuse newer metadata, and converge', async () => {
    await openExperiment('kvs');

    expect(await step(1)).toContain('201');
    await textOf('kvs-3').toMatch(/"red"\s+vector\s+1\s+0\s+0$/);
    expect(await blockedStep(6)).toContain('No two writes are concurrent. Press step 2 first');
    await step(2);
    await textOf('kvs-3').toContain('is cut off from kvs-1');
    expect(await step(3)).toMatch(/"green" at kvs-1: 200. kvs-3 holds "red"/);
    await textOf('kvs-2').toMatch(/"green"\s+vector\s+2\s+0\s+0$/);
    expect(await step(4)).toMatch(/Ben read at kvs-3: 200 "red". Ada read at kvs-3: 503/);
    await textOf('Messages').toContain('kvs-3 responds 503 to Ada: its own vector is [1,0,0]');
    await expect.poll(() => page.locator('.box mark').allTextContents()).toEqual(['2', '1']);

    const curl = await region('Requests').locator('code').first().textContent();
    expect(execSync(`${curl} -s`).toString()).toContain('Causal dependencies not satisfied');
    await expectReadablePicture();
    expect(await step(5)).toContain('"blue" at kvs-3: 200');
    expect(await blockedStep(4)).toContain('kvs-3 no longer holds the old colour. Press step 6 first');
    expect(await step(6)).toBe('All 3 replicas hold "blue". The concurrent write of "green" is lost.');
    await textOf('Messages').toMatch(
      /kvs-1 has replaced "green" with "blue"\. The two writes were concurrent/,
    );
    await textOf('Messages').toContain('kvs-3 has received "green" too, and discarded it');
    expect(await step(7)).toBe('Ada read at kvs-3: 200 "blue".');
    await textOf('The code').toContain('!state.coversAll(token)');
  });

  it('toystore: a purchase survives the leader, and the replay agrees with the logs', async () => {
    await openExperiment('toystore');

    expect(await step(1)).toBe('100 in stock (cache miss). 100 in stock (cache hit).');
    expect(await step(2)).toMatch(/Order #0 .* 99 in stock \(cache miss\)/);
    await textOf('toystore-catalog-1').toMatch(/Tux\s+99/);
    await textOf('toystore-order-3').toContain('leader');
    expect(await step(3)).toMatch(/order-3 led .* Now toystore-order-[12] leads .* Order #1/);
    await textOf('toystore-order-3').toMatch(/stopped[\s\S]*orders\s+1\b/);

    const log = await folder.output('logs', 'toystore-order-1', '-n', '200');
    const [, id, term] = [...log.matchAll(/leader.* id=(\d) term=(\d+)/g)].at(-1);
    const leader = `toystore-order-${id}`;
    const voter = `toystore-order-${3 - id}`;
    const election = [
      'You kill toystore-order-3',
      `${leader} asks ${voter} for its vote in term ${term}`,
      `${voter} votes for ${leader} in term ${term}`,
      `${leader} has a majority, with its own vote, and leads term ${term}`,
      'toystore-1 responds 200 to your client',
    ];
    await unfoldedMessages().toMatch(new RegExp(election.join('.*'), 's'));
    await textOf('Messages').not.toMatch(/responds to a heartbeat/);

    await expectReadablePicture();
    expect(await step(4)).toMatch(/^All 3 order books have #1\. toystore-order-3 leads/);
    await textOf('Messages').toMatch(/toystore-order-3 tells \S+ that it has stored the log/);
    await textOf('Messages').not.toContain('may be missing');
    expect(await blockedStep(4)).toContain('Press step 3 first');
    expect(await step(5)).toBe('Tux was used again, and then Kite evicted Uno.');
  });

  it('barbershop: a chat and a deletion survive kills, and no throwaway user stays', async () => {
    const barbers = async () => (await fetch(`${gateway}/authen/users/list/employee`)).text();
    await openExperiment('barbershop');

    expect(await blockedStep(4)).toContain('No deletion waits for chat. Press step 1 first');
    expect(await step(1)).toContain('sent 3 and Lee received 3');
    expect(await step(2)).toContain('was killed. Kim sent 9 and Lee received 9: 0 lost, 0 repeated.');
    await textOf('Processes').toMatch(/reconnections\s+[1-9]/);
    await textOf('Messages').toMatch(/You kill chat-\d.*asks for the messages after \d/s);
    await unfoldedMessages().toMatch(/Kim sends message 9.*Lee receives message 9/s);
    expect(await step(3)).toBe('The step erase-chats is being retried.');
    await expectReadablePicture();
    expect(await step(4)).toBe("The transaction is committed. Kim's sign-in gets 400.");
    await textOf("The steps of Kim's deletion").toContain('erase-account: done');

    expect(await barbers()).toContain('Throwaway');
    await page.goto('about:blank');
    await expect.poll(barbers, patiently).not.toContain('Throwaway');
  });

  it('the gateway takes turns, alerts, retries, refuses, and opens and closes a breaker', async () => {
    await openExperiment('barbershop', 'gateway');

    expect(await step(1)).toMatch(/^They went to (authen-\d, authen-\d), \1, \1\.$/);
    expect(await step(2)).toContain('ALERT: Load on authen');
    await step(3);
    await textOf('Messages').toMatch(/gives up waiting for authen-1[\s\S]*to authen-2 \(attempt 2\)/);
    expect(await step(4)).toBe('20 of 22 requests succeeded. 2 were refused as too busy.');
    const { y, height } = await stepItem(5).getByRole('button').boundingBox();
    expect(y + height).toBeLessThanOrEqual(page.viewportSize().height);
    await step(5);
    await textOf('authen-1').toMatch(/breaker\s+open/);
    await expectReadablePicture();
    await step(6);
    await textOf('Messages').toMatch(/as a probe[\s\S]*closes its circuit breaker for authen-1/);
  });

  it('two-phase commit aborts after a no, and finishes after its coordinator was killed', async () => {
    await openExperiment('barbershop', 'three services');

    expect(await blockedStep(2)).toContain('Press step 1 first: "Let Kim book a visit".');
    await step(1);
    expect(await step(2)).toMatch(/got 409.*sign-in gets 200. Her chat is there/);
    await textOf('Messages').toMatch(
      /chat-\d has locked its data, and votes yes[\s\S]*booking-1 votes no[\s\S]*: abort/,
    );
    expect(await step(3)).toMatch(/got 204.*sign-in gets 400/);
    await step(4);
    await unfoldedMessages().toMatch(/stores its decision: commit[\s\S]*You kill gateway/);
    await textOf('Messages').not.toMatch(/signup|rpc\/mode/);
    await textOf('gateway').toMatch(/stored decision\s+commit/);
    await step(5);
    await expectReadablePicture();
    expect(await step(6)).toMatch(/is committed, and chat holds 0 locks/);
  });
});

describe('a step whose expectation does not hold', () => {
  it('echo: shows a delay from a terminal, which the button heals', async () => {
    await openExperiment('echo');
    await folder.output('echo', 'delay', '3');
    await textOf('echo-a-1').toMatch(/its own delay\s+3 s/);

    expect(await blockedStep(1)).toContain('A has a delay of 3 s.');
    await heal();
    await textOf('echo-a-1').not.toContain('its own delay');
  });

  it('kvs: names the process that a terminal has stopped, and the step that it needs', async () => {
    await openExperiment('kvs');
    const { pid } = await folder.row('kvs-1');
    await folder.run('kill', 'kvs-1');
    await textOf('kvs-1').toMatch(new RegExp(`ready, pid (?!${pid}\\b)`));
    await folder.run('stop', 'kvs-2');
    await textOf('kvs-2').toContain('stopped');

    expect(await failingStep(1)).toMatch(/kvs-2: no response.*Broken at that moment: kvs-2 is stopped/);
    expect(await blockedStep(4)).toContain('Press step 2 first: "Cut kvs-3 off".');
    await heal();
    expect(await states()).toEqual(new Set(['ready']));
  });

  it('toystore: a step needs a majority, and a restarted replica waits for a leader', async () => {
    await openExperiment('toystore');
    expect(await blockedStep(4)).toContain('Press step 3 first: "Kill the leader, and buy".');

    await folder.output('stop', 'toystore-order');
    await folder.output('start', 'toystore-order-2');
    await textOf('toystore-order-2').toContain('it waits for a leader');
    const { port } = await folder.row('toystore-order-2');
    for (const path of ['get_last_order_number', 'orders.csv', 'get_missed_orders/-1']) {
      expect((await fetch(`http://127.0.0.1:${port}/${path}`)).status, path).toBe(503);
    }

    expect(await blockedStep(3)).toMatch(/Too few servers.*toystore-order-1 is stopped/);
    await heal();
    await textOf('toystore-order-2').toMatch(/orders\s+2/);
  });

  it('the gateway: shows a fault that was injected by hand, which the button heals', async () => {
    await openExperiment('barbershop', 'gateway');
    const key = readFileSync(join(folder.data, 'cluster.key'), 'utf8').trim();
    const fault = JSON.stringify({ kind: 'call', instance: 'authen-2', drop: true });
    await fetch(`${gateway}/_holdfast/faults`, {
      method: 'POST',
      headers: { 'x-holdfast-key': key },
      body: fault,
    });
    await textOf('gateway').toContain('loses its calls to authen-2');

    expect(await failingStep(1)).toMatch(
      /went to (authen-1, ){5}authen-1.*gateway loses its calls to authen-2/,
    );
    await heal();
    await textOf('gateway').not.toContain('loses its calls');
  });
});

describe('the faults of an experiment', () => {
  it('stay while another tab adds its own, and end with their own page', async () => {
    await openExperiment('kvs');
    const otherTab = await browser.newPage();
    await otherTab.goto(`${address.origin}/start/echo${address.search}`);
    await otherTab.getByRole('button', { name: 'Kill', exact: true }).click();
    await otherTab.getByText('A is down.').waitFor();

    await step(1);
    await step(2);
    const text = await failingStep(1);
    expect(text).toContain('kvs-3 is cut off from kvs-1');
    expect(text).not.toContain('echo-a');
    expect(await states()).toContain('stopped');

    await otherTab.close();
    await expect.poll(states, patiently).toEqual(new Set(['ready']));
    await textOf('kvs-3').toContain('is cut off from kvs-1');
  });

  it.each([
    ['its page is left', () => page.goto('about:blank')],
    ['the console dies', () => folder.run('kill', 'console')],
  ])('end when %s', async (_, end) => {
    await openExperiment('echo');
    await page.getByRole('button', { name: 'Kill', exact: true }).click();
    await page.getByText('A is down.').waitFor();
    expect(await states()).toContain('stopped');

    await end();
    await expect.poll(states, patiently).toEqual(new Set(['ready']));
  });
});

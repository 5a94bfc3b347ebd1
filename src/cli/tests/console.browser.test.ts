import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import { defineConsoleTelemetryTests } from '../testing/console-telemetry-acceptance.ts';
import { ServerSentEventTextReader } from '../testing/event-stream.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';
import { findRunningSupervisor } from '../up/driver/control-client.ts';

/** Tests the console in a real browser, against a real toy store under load. */

const verdictMs = 90_000;
const screens = [
  ...(['Overview', 'Topology', 'Drills', 'Instances'] as const),
  ...(['Requests', 'Logs', 'State', 'Config'] as const),
];

let folder: TestFolder;
let browser: Browser;
let page: Page;
/** The console's URL, including the access token. */
let address: string;
/** The page's errors, including violations of its content security policy. */
let complaints: string[];

beforeAll(async () => {
  const rest = 'collector: { port: 0 }, console: { port: 0 }';
  folder = new TestFolder(systemConfigText(['toystore', 'echo'], rest));
  const file = folder.write('gateway.json', routesText('toystore'));
  const [up, opened] = await Promise.all([folder.up([], { HOLDFAST_GATEWAY_CONFIG: file }), openBrowser()]);
  browser = opened;
  page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(60_000);
  complaints = [];
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('console', (message) => {
    if (message.type() === 'error') complaints.push(message.text());
  });
  address = /See it all: (\S+)/.exec(up.out)?.[1].replace('/start', '/') ?? '';
  await page.goto(address);
});

afterAll(async () => {
  await browser?.close();
  await folder?.close();
});

const go = async (screen: (typeof screens)[number]): Promise<void> => {
  await page.getByRole('link', { name: new RegExp(`^${screen}`) }).click();
  await page.getByRole('heading', { level: 1, name: screen }).waitFor();
};

const routesText = (service: string, prefix = '/toystore'): string =>
  `[\n  { "prefix": "${prefix}", "service": "${service}" }\n]\n`;

/** Returns the instance name of the leader, as a replica reports it. */
async function leader(): Promise<string> {
  const { port } = await folder.row('toystore-order-1');
  const answer = (await (await fetch(`http://127.0.0.1:${port}/leader`)).json()) as {
    readonly leader_id: number;
  };
  return `toystore-order-${answer.leader_id}`;
}

it('removes the token from the URL, and passes the accessibility check on every screen', async () => {
  await page.getByText(/^All \d+ are ready$/).waitFor();
  expect(page.url()).not.toContain('token');
  expect(await page.locator('a[href*="token"]').count()).toBe(0);
  for (const screen of screens) {
    await go(screen);
    for (const scheme of ['light', 'dark'] as const)
      expect(await barriersOf(page, scheme), `${screen}, ${scheme}`).toEqual([]);
  }
  expect(complaints).toEqual([]);
});

it('shows the toy store drills by default, and remembers the selected system', async () => {
  await go('Drills');
  await page.getByRole('button', { name: 'Run leader-storm on toystore' }).waitFor();
  await page.getByRole('button', { name: 'echo', exact: true }).click();
  await go('Overview');
  await go('Drills');
  await page.getByRole('button', { name: 'Run kill on echo' }).waitFor();
  await page.getByRole('button', { name: 'toystore', exact: true }).click();
});

it('shows a manual leader kill during a drill as a stall, and the drill still passes', async () => {
  await go('Drills');
  await page.getByRole('button', { name: 'Run slow-link on toystore' }).click();
  await page
    .getByRole('listitem')
    .filter({ hasText: 'Injecting faults' })
    .and(page.locator('[aria-current]'))
    .waitFor();
  const killed = await leader();

  await go('Topology');
  await page.getByRole('link', { name: /^toystore-order / }).click();
  await page.getByRole('button', { name: `Kill ${killed}` }).click();
  await page.getByRole('link', { name: new RegExp(`${killed} is (starting|down)`) }).waitFor();

  await go('Drills');
  await page.getByText('Passed: all guarantees held').waitFor({ timeout: verdictMs });
  const waits = page.getByRole('figure', { name: 'Client latency' });
  expect(await waits.locator('.mark').allTextContents()).toContain(`kill ${killed}`);
  const stall = await page.locator('dt:text("Longest stall") + dd').innerText();
  expect(await waits.locator('figcaption').textContent()).toContain(`max ${stall}`);
  await page.getByRole('link', { name: 'Full report' }).click();
  await page.getByRole('heading', { name: 'slow-link of toystore: passed' }).waitFor();
  const chartFilter = 'getComputedStyle(document.images[0]).filter';
  await page.emulateMedia({ colorScheme: 'light' });
  expect(await page.evaluate(chartFilter)).toBe('none');
  await page.emulateMedia({ colorScheme: 'dark' });
  expect(await page.evaluate(chartFilter)).toContain('invert');
  await page.goBack();
  await go('Logs');
  await page.getByRole('link', { name: new RegExp(`^${killed} `) }).click();
  await page.getByText(`holdfast up: ${killed} was killed by SIGKILL`).first().waitFor();
  expect(complaints).toEqual([]);
});

it('shows the running drill, and fits a long counterexample within the page width', async () => {
  const found = await findRunningSupervisor(folder.data);
  if (found.kind !== 'running') throw new Error(`up is ${found.kind}`);
  const { drills } = found.client;
  await go('Drills');
  const request = { drill: 'kill', system: 'echo' };
  await drills.hold(request);
  await drills.tell({ type: 'begun', atMs: Date.now(), ...request });
  const others = page.getByText('One drill at a time: kill of echo is running.');
  await others.waitFor();
  const marked = page.getByRole('link', { name: 'Drills kill of echo is running' });
  await marked.waitFor();
  expect(await page.getByRole('button', { name: /^Run / }).first().isDisabled()).toBe(true);
  const counterExample = ['orders 17 and 18 are twice in the log '.repeat(20)];
  const report = {
    ...{ ...request, summary: '', startedAt: new Date().toISOString(), durationS: 1, ok: false },
    ...{ operations: 1, errors: 0, firstErrors: [], longestStallMs: 1, steps: [], figures: [] },
    checks: [
      { name: 'exactly-once', counterExample },
      { name: 'linearizable', notJudged: 'There is an order too many.' },
    ],
  };
  await drills.tell({ type: 'verdict', atMs: Date.now(), report });
  const why = page.getByText('orders 17 and 18');
  await why.waitFor();
  await page.getByText('linearizable not judged').getByText('There is an order too many.').waitFor();
  expect(await others.count()).toBe(0);
  expect(await marked.count()).toBe(0);
  expect(await why.evaluate((box) => box.scrollWidth > box.clientWidth)).toBe(true);
  expect(await page.evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
  expect(await barriersOf(page, 'light')).toEqual([]);
  await drills.stop();
});

it("lists an experiment's failed requests but not its polling, and keeps the last verdict", async () => {
  const drill = page.locator('.drills > div').getByRole('heading').first();
  await go('Drills');
  const lastDrill = await drill.innerText();

  const experiment = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  await experiment.goto(`${new URL('/start/echo', address).href}${new URL(address).search}`);
  const step = experiment.getByRole('region', { name: 'Steps' }).getByRole('listitem').nth(2);
  await step.getByRole('button').first().press('Enter');
  const result = step.locator('output[data-state=done]');
  await expect.poll(async () => (await result.boundingBox()).y).toBeLessThan(760);

  // Moving through the page by keyboard leaves the replay playing.
  await experiment.locator('.caption').getByText(/^Past/).waitFor();
  await experiment.keyboard.press('ArrowDown');
  while ((await experiment.locator(':focus').innerText()) !== 'Pause')
    await experiment.keyboard.press('Tab');
  await experiment.keyboard.press('Enter');
  await experiment.getByRole('button', { name: 'Play', exact: true }).waitFor();
  expect(await experiment.locator('.caption').innerText()).toMatch(/^Past/);

  expect(await drill.innerText()).toBe(lastDrill);
  expect(await folder.output('logs', 'holdfast')).not.toMatch(/echo-a-\d was killed.*starts again/);

  await page.getByText('An experiment with echo is running.').waitFor();
  expect(await page.getByRole('button', { name: /^Run / }).first().isDisabled()).toBe(true);
  await page.getByRole('button', { name: 'End the experiment' }).click();
  await page.getByText('An experiment with echo is running.').waitFor({ state: 'detached' });
  expect((await folder.rows()).filter(({ state }) => state !== 'ready')).toEqual([]);
  await experiment.close();
  await expect.poll(async () => (await folder.run('drill', 'stop')).out).toMatch(/No drill/);
  await go('Overview');
  await page
    .getByText(/kill echo-a.*, by an experiment/)
    .first()
    .waitFor();

  await page.goto(new URL('/requests?failed=true', address).href);
  await page.getByRole('link', { name: 'GET /call-echo' }).first().click();
  const failures = () => page.locator('.waterfall .wrong').allInnerTexts();
  await expect
    .poll(failures)
    .toEqual(expect.arrayContaining(['HTTP 503', expect.stringContaining('echo-a')]));
  await page.goto(new URL('/requests?platform=true&service=echo-a', address).href);
  await page.getByRole('table').or(page.getByText('No matching trace')).waitFor();
  expect(await page.locator('main').innerText()).not.toContain('GET /delay');

  await go('Instances');
  await page.getByRole('button', { name: 'Restart console' }).waitFor();
  expect(await page.getByRole('button', { name: /^(Pause|Drain) console/ }).count()).toBe(0);
});

it('ejects and restores an instance from the Instances screen, and audits both', async () => {
  await go('Instances');
  const row = page.getByRole('row', { name: /^toystore-order-1 / });
  await row.getByRole('button', { name: 'Eject' }).click();
  await row.getByText('ejected by an operator').waitFor();
  const notice = page.getByRole('status').filter({ hasText: 'toystore-order-1 is ejected' });
  expect(await notice.innerText()).not.toContain('npx');
  // The notice of the action must not overlap the time slider.
  const minutes = await page.getByRole('slider', { name: 'Selected time' }).boundingBox();
  const told = await notice.boundingBox();
  expect(told?.x).toBeGreaterThanOrEqual((minutes?.x ?? 0) + (minutes?.width ?? Number.NaN));
  await row.getByRole('button', { name: 'Restore' }).click();
  await row.getByRole('button', { name: 'Eject' }).waitFor();
  const audit = readFileSync(`${folder.data}/data/console/actions.log`, 'utf8').trim().split('\n');
  const last = audit.slice(-2).map((line) => JSON.parse(line) as object);
  expect(last).toEqual([
    expect.objectContaining({ action: 'eject toystore-order-1' }),
    expect.objectContaining({ action: 'restore toystore-order-1' }),
  ]);
});

it('keeps the navigation working when a screen cannot render its data', async () => {
  const other = await browser.newPage();
  await other.route(/\/api\/systems/, (route) => route.fulfill({ json: { systems: [null] } }));
  await other.goto(address);
  await other.getByRole('link', { name: /^Drills/ }).click();
  await other.getByText('This screen cannot display the data.').waitFor();
  await other.getByRole('link', { name: 'Instances' }).click();
  await other.getByRole('heading', { level: 1, name: 'Instances' }).waitFor();
  await other.close();
});

it('shows the active routes next to a rejected config change and its reason', async () => {
  await go('Config');
  const inForce = page.getByRole('region', { name: 'Active routes' });
  await inForce.getByRole('row', { name: /toystore/ }).waitFor();
  folder.write('gateway.json', routesText('toystore', 'toystore'));
  const refused = page.getByRole('region', { name: 'Last reload' });
  await refused.getByText(/gateway\.json:2:15 \[0\]\.prefix: must be a path/).waitFor();
  await refused
    .getByRole('listitem')
    .filter({ hasText: /"toystore", .*in the file/ })
    .waitFor();
  await refused
    .getByRole('listitem')
    .filter({ hasText: /"\/toystore", .*active/ })
    .waitFor();
  folder.write('gateway.json', routesText('toystore-catalog'));
  await inForce.getByRole('cell', { name: 'toystore-catalog' }).waitFor();
  expect(await refused.count()).toBe(0);
  await page.getByRole('link', { name: 'toystore-order' }).click();
  await page.getByRole('row', { name: /^ORDER_ADDRESSES 127\.0\.0\.1:/ }).waitFor();
  await page.getByRole('row', { name: 'CLUSTER_KEY set (hidden)' }).waitFor();
});

it('works in eight tabs, because background tabs release their connection', async () => {
  const context = await browser.newContext();
  const show = (tab: Page, isHidden: boolean) =>
    tab.evaluate(`Object.defineProperty(document, 'hidden', { value: ${isHidden}, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));`);
  const tabs: Page[] = [];
  // A browser allows six connections per origin across all tabs.
  for (let count = 0; count < 8; count++) {
    const tab = await context.newPage();
    await tab.goto(address);
    await tab.getByText(/^All \d+ are ready$/).waitFor();
    await show(tab, true);
    tabs.push(tab);
  }
  const [first] = tabs as [Page];
  await Promise.all([first.waitForRequest(/\/api\/stream$/), show(first, false)]);
  await first.locator('.moment', { hasText: / requests\/s$/ }).waitFor();
  await context.close();
});

it('reports too many open pages, and recovers automatically when others close', async () => {
  const { origin, search } = new URL(address);
  // The streams are kept referenced, because an unreferenced one may be closed at any time.
  const others: ServerSentEventTextReader[] = [];
  for (let event: string | undefined; event !== 'full';) {
    const stream = await ServerSentEventTextReader.open(`${origin}/api/stream${search}`, '');
    others.push(stream);
    [, event] = await stream.next(/event: (\w+)\n/);
  }
  const tab = await browser.newPage();
  await tab.goto(address);
  const trouble = tab.getByRole('alert').filter({ hasText: 'Too many pages of this console are open.' });
  await trouble.waitFor();
  await Promise.all(others.map((stream) => stream.close()));
  await tab.getByText(/^All \d+ are ready$/).waitFor();
  await trouble.waitFor({ state: 'detached' });
  await tab.close();
});

defineConsoleTelemetryTests(() => ({ folder, browser, page, address, go }));

it('hides the action buttons while the time slider shows a past moment', async () => {
  await go('Overview');
  await page
    .getByRole('region', { name: 'Events' })
    .getByText(/kill toystore-order/)
    .waitFor();
  await page.getByRole('slider', { name: 'Selected time' }).focus();
  for (let second = 0; second < 3; second++) await page.keyboard.press('ArrowLeft');
  await page.getByText(/^as of \d\d:/).waitFor();
  await go('Instances');
  expect(await page.getByRole('button', { name: /^Kill/ }).count()).toBe(0);
  await page.getByRole('button', { name: 'Go live' }).click();
  await page.getByRole('button', { name: 'Kill gateway' }).waitFor();
});

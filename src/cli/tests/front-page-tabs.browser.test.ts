import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { openBrowser } from '../../application/service/testing/browser/index.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';
import { findRunningSupervisor } from '../up/driver/control-client.ts';

/** Uses experiments beside each other, beside the console, and beside an operator's drill. */

let folder: TestFolder;
let address: URL;
let browser: Browser;

beforeAll(async () => {
  folder = new TestFolder(systemConfigText('kvs', 'collector: false, console: { port: 0 }'));
  const up = await folder.up();
  address = new URL(/See it all: (\S+)/.exec(await up.line(/See it all/))[1]);
  browser = await openBrowser();
});
afterAll(async () => {
  await browser?.close();
  await folder?.close();
});

/** Returns a function that opens a tab. All tabs share the connections of one browser. */
async function newWindow() {
  const context = await browser.newContext({ reducedMotion: 'reduce' });
  onTestFinished(() => context.close());
  context.setDefaultTimeout(60_000);
  return async (path) => {
    const tab = await context.newPage();
    await tab.goto(`${address.origin}${path}${address.search}`);
    return tab;
  };
}

const stepsIn = (tab) => tab.getByRole('region', { name: 'Steps', exact: true });

async function press(tab, number) {
  const item = stepsIn(tab)
    .getByRole('listitem')
    .nth(number - 1);
  await item.getByRole('button').first().click();
  return item.locator('output[data-state]:not([data-state=running])').innerText();
}

it("starts no step during an operator's drill, and asks before healing ends that", async () => {
  const tab = await (await newWindow())('/start/kvs');
  // The test plays the drill's client, so that the drill lasts as long as the test needs it.
  const { drills } = (await findRunningSupervisor(folder.data)).client;
  const drill = { drill: 'kill', system: 'kvs' };
  const ended = await drills.hold(drill);
  await drills.tell({ type: 'begun', atMs: Date.now(), ...drill });
  const beat = () => drills.tell({ type: 'phase', phase: 'breaking', atMs: Date.now() }).catch(() => {});
  using _heartbeat = setInterval(beat, 1_000);

  await expect.poll(() => press(tab, 1)).toMatch(/^Not started\. The drill kill of kvs is running/);

  const heal = tab.getByRole('button', { name: 'Heal everything' });
  const questions = [];
  tab.on('dialog', (dialog) => (questions.push(dialog.message()) > 1 ? dialog.accept() : dialog.dismiss()));
  await heal.click();
  expect(await press(tab, 1)).toContain('Not started.');
  expect([questions, ended.aborted]).toEqual([[expect.stringContaining('kill of kvs')], false]);

  await heal.click();
  await stepsIn(tab).locator('header output[data-state=done]').waitFor();
  await expect.poll(() => ended.aborted).toBe(true);
  await expect.poll(() => press(tab, 1)).toContain('As expected.');
});

it('names the tabs to close, lets steps run, and lists their cuts in Overview', async () => {
  const open = await newWindow();
  const overview = await open('/');
  const tabs = [];
  while (tabs.length < 4) {
    tabs.push(await open('/start/kvs'));
    await stepsIn(tabs.at(-1)).waitFor();
  }
  const fifth = await open('/start/kvs');
  const question = await tabs[0].getByRole('heading', { level: 1 }).innerText();
  expect(await fifth.getByText('Close one of these tabs').innerText()).toContain(question);

  for (const number of [1, 2]) expect(await press(tabs[0], number)).toContain('As expected.');
  const events = overview.getByRole('region', { name: 'Events' });
  await events.getByText(/kvs-3 is cut off from kvs-1.*, by an experiment/).waitFor();

  const secondConsole = await open('/');
  await secondConsole.getByRole('region', { name: 'Events' }).waitFor();
  const stalled = press(tabs[0], 3);
  const hint = tabs[0].getByText('Your press has not reached the console yet.');
  await hint.waitFor();
  await secondConsole.close();
  expect(await stalled).toContain('As expected.');
  expect(await hint.count()).toBe(0);

  await tabs[0].close();
  await stepsIn(fifth).waitFor();
  await events.getByText(/Healed: .*kvs-3 is cut off from kvs-1/).waitFor();
});

it('starts no cut or drill while a process is stopped, and drops the refusal once one starts', async () => {
  const open = await newWindow();
  const tab = await open('/start/kvs');
  expect(await press(tab, 1)).toContain('As expected.');
  await folder.run('stop', 'kvs-2');
  expect(await press(tab, 2)).toMatch(/^Not started\..*kvs-2 is stopped/);

  const drills = await open('/drills');
  const run = drills.getByRole('button', { name: /^Run / }).first();
  const notice = drills.getByRole('status').getByText('kvs-2 is stopped');
  await run.click();
  await notice.waitFor();

  await tab.getByRole('button', { name: 'Heal everything' }).click();
  await stepsIn(tab).locator('header output[data-state=done]').waitFor();
  await run.click();
  await notice.waitFor({ state: 'detached' });
  await folder.run('drill', 'stop');
});

it('names the message of a replay that never arrived, and its receiver', async () => {
  const tab = await (await newWindow())('/start/kvs');
  // No step of this experiment loses a message reliably.
  await tab.route('**/replay', async (route) => {
    const json = await (await route.fetch()).json();
    for (const entry of json.entries) if (entry.label === 'PUT') entry.fate = 'lost';
    await route.fulfill({ json });
  });

  await press(tab, 1);
  const messages = tab.getByRole('region', { name: 'Messages' });
  await messages.getByText('The message “PUT” never arrived at kvs-1.').waitFor();
  await tab.unrouteAll({ behavior: 'ignoreErrors' });
});

it('folds the attempts of a trace, and says "No log lines" only once they have loaded', async () => {
  const tab = await (await newWindow())('/');
  const root = { spanId: 'root', name: 'call', instance: 'a-1', startMs: 1, durationMs: 90, fields: {} };
  const attempt = { ...root, parentId: 'root', name: 'GET a', durationMs: 1, isError: true };
  const spans = [root, ...Array.from({ length: 80 }, (_, index) => ({ ...attempt, spanId: `${index}` }))];
  const logsRequest = Promise.withResolvers();
  await tab.route('**/telemetry/traces/*', (route) => route.fulfill({ json: { spans } }));
  await tab.route('**/telemetry/logs?*', logsRequest.resolve);
  await tab.goto(`${address.origin}/requests/${'a'.repeat(32)}`);

  const rows = tab.locator('.waterfall > li');
  await tab.getByText('and 79 more times').waitFor();
  expect(await rows.count()).toBe(2);
  await tab.getByRole('button', { name: 'Show all 81 spans' }).click();
  await expect.poll(() => rows.count()).toBe(81);

  await tab.getByText('Loading the log lines.').waitFor();
  await (await logsRequest.promise).fulfill({ json: { records: [] } });
  await tab.getByText('No log lines.').waitFor();
});

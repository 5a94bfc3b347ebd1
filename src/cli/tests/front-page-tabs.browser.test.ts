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

  await tabs[0].close();
  await stepsIn(fifth).waitFor();
  await events.getByText(/Healed: .*kvs-3 is cut off from kvs-1/).waitFor();
});

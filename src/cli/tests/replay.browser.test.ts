import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { barriersOf, openBrowser } from '../../application/service/testing/browser/index.ts';
import { ExperimentPageClient } from '../../application/service/testing/index.ts';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

/** Replays elections and purchases of the toy store, on real processes. */

const replicas = [1, 2, 3].map((id) => `toystore-order-${id}`);

let folder: TestFolder;
let address: URL;

beforeAll(async () => {
  folder = new TestFolder(systemConfigText('toystore', 'collector: false, console: { port: 0 }'));
  const up = await folder.up();
  address = new URL(/See it all: (\S+)/.exec(await up.line(/See it all/))[1]);
});
afterAll(() => folder?.close());

/** Resolves to the terms that a replica has logged that it led, and that it campaigned for. */
async function loggedTermsOf(name) {
  const log = await folder.output('logs', name, '-n', '1000');
  const termsAfter = (words) =>
    [...log.matchAll(new RegExp(`${words}term=(\\d+)`, 'g'))].map(([, term]) => Number(term));
  return { led: termsAfter(` leader id=${name.at(-1)} `), campaigned: termsAfter(' election started ') };
}

function replicaBoxesOf({ picture, processes }) {
  return picture.rows[1].map(({ name, badge, facts, log }) => ({
    name,
    badge,
    term: facts.term,
    state: processes.find(({ instance }) => instance === name).state,
    entries: log.flatMap(({ index, entry }) => (entry === undefined ? [] : { index, ...entry })),
  }));
}

it('shows at each row of an election what the replicas logged, and then a commit', async () => {
  const page = await ExperimentPageClient.open(address, 'toystore');
  onTestFinished(() => page.close());
  const knowsAllLogs = async () => {
    await page.pressStep(1);
    const { moments } = await page.replayOfStep(1);
    return moments.at(-1).picture.rows[1].every(({ log }) => log !== undefined);
  };
  await expect.poll(knowsAllLogs).toBe(true);

  const outcome = await page.pressStep(3);
  expect(outcome, outcome.text).toMatchObject({ isConfirmed: true });
  const hasCommit = ({ entries }) =>
    entries.some(({ sentence }) => sentence.includes('(order), which a majority'));
  await expect.poll(async () => hasCommit(await page.replayOfStep(3))).toBe(true);

  const { entries, moments } = await page.replayOfStep(3);
  const rows = entries.map((entry) => ({ ...entry, boxes: replicaBoxesOf(moments[entry.moment]) }));
  const logged = Object.fromEntries(
    await Promise.all(replicas.map(async (name) => [name, await loggedTermsOf(name)])),
  );
  const [, killed, formerTerm, successor, newTerm] =
    /^(\S+) led term (\d+)\. Now (\S+) leads term (\d+)/.exec(outcome.text);
  const positionOf = (words) => rows.findIndex(({ sentence }) => sentence.includes(words));
  const killPosition = positionOf(`You kill ${killed}`);
  const victoryPosition = positionOf(
    `${successor} has a majority, with its own vote, and leads term ${newTerm}`,
  );
  expect(victoryPosition).toBeGreaterThan(killPosition);

  for (const [position, { sentence, boxes, from }] of rows.entries()) {
    for (const { name, badge, term, state } of boxes) {
      const { led, campaigned } = logged[name];
      // A candidate keeps its term during the pre-vote.
      if (badge === 'candidate')
        expect(
          campaigned.filter((each) => [term, term + 1].includes(each)),
          sentence,
        ).not.toEqual([]);
      if (badge === 'leader') expect(led, sentence).toContain(term);
      expect(state, sentence).toBe(name === killed && position >= killPosition ? 'down' : 'up');
    }

    const boxOf = (name) => boxes.find((box) => box.name === name);
    if (position >= killPosition)
      expect(boxOf(killed)).toMatchObject({ badge: undefined, term: Number(formerTerm) });
    if (position <= victoryPosition) {
      const leads = boxOf(successor).badge === 'leader' && boxOf(successor).term === Number(newTerm);
      expect(leads, sentence).toBe(position === victoryPosition);
    }
    const [, votedTerm] = / votes for \S+ in term (\d+)/.exec(sentence) ?? [];
    if (votedTerm !== undefined) expect(boxOf(from).term, sentence).toBe(Number(votedTerm));
  }

  const commitPosition = positionOf('(order), which a majority');
  const orderIndex = Number(/entry (\d+) \(order\)/.exec(rows[commitPosition].sentence)[1]);
  const commitsAt = (position) =>
    rows[position].boxes
      .flatMap(({ entries }) => entries.filter(({ index }) => index === orderIndex))
      .map(({ isCommitted }) => isCommitted);
  expect(commitsAt(commitPosition - 1)).toEqual([false, false]);
  expect(commitsAt(commitPosition)).toContain(true);
  expect(positionOf('responds 200 to your client')).toBeGreaterThan(commitPosition);
});

it('works by keyboard, says whether it is past or present, and has no barriers', async () => {
  await expect
    .poll(async () => new Set((await folder.rows()).map(({ state }) => state)))
    .toEqual(new Set(['ready']));
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(60_000);

  const press = (name, key = 'Enter', role = 'button') =>
    page.getByRole(role, { name, exact: true }).press(key);
  const caption = () => expect.poll(() => page.locator('.caption').innerText());
  const messages = page.getByRole('region', { name: 'Messages' });
  await page.goto(`${address.origin}/start/toystore${address.search}`);
  await page.getByRole('list', { name: 'The end of its log' }).nth(2).waitFor();
  await press('Kill the leader, and buy');
  await messages.getByText('Key row').waitFor();
  await caption().toMatch(/^Past, ([2-9]|\d\d) of/);
  expect(await page.locator(':focus').innerText()).toBe('Kill the leader, and buy');
  await page.keyboard.press('Escape');
  await caption().toMatch(/^Present/);

  await press('Key row');
  await caption().toMatch(/^Past, \d+ of \d+ ★ Key row: \S+ has a majority/);
  await page.locator('.badge[data-changed=true]', { hasText: 'leader' }).waitFor();
  // Axe takes a button that is scrolled partly under the pinned picture for one that is too small.
  await page.evaluate('scrollTo(0, 0)');
  expect(await barriersOf(page, 'light')).toEqual([]);
  await page.setViewportSize({ width: 390, height: 800 });
  expect(await barriersOf(page, 'dark')).toEqual([]);
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);

  await messages
    .getByRole('listitem')
    .nth(8)
    .evaluate((row) => row.scrollIntoView());
  const picture = await page.getByRole('region', { name: 'Processes' }).boundingBox();
  expect((await page.locator('.lanes').boundingBox()).y).toBeCloseTo(picture.y + picture.height, -0.5);

  await press('Row', 'Home', 'slider');
  await caption().toMatch(/^Past, 1 of \d+ This is the starting point/);
  await press('Next row');
  await caption().toMatch(/^Past, 2 of/);
  await press('Previous row');
  await caption().toMatch(/^Past, 1 of/);
  await press('Speed', 'End', 'combobox');
  await press('Replay: Kill the leader, and buy');
  await press('Pause');
  await press('Play');
  await caption().toMatch(/^Past, ([3-9]|\d\d) of/);
  await press('Present');
  await caption().toMatch(/^Present/);

  // With the heartbeats, the replay is long and has repeats.
  await messages.getByRole('checkbox').press('Space');
  await messages
    .getByRole('button', { expanded: false })
    .filter({ hasText: 'repeats' })
    .first()
    .press('Enter');
  await messages.locator('[data-in-fold=true]').nth(2).waitFor();
});

it('plays the replay of a step once, and not that of healing or of free play', async () => {
  const browser = await openBrowser();
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(60_000);
  const caption = page.locator('.caption');
  await page.goto(`${address.origin}/start/toystore${address.search}`);

  const freePlay = page.getByRole('region', { name: 'Free play' });
  for (const button of [page.getByRole('button', { name: 'Heal' }), freePlay.getByRole('button').first()]) {
    const label = await button.innerText();
    await button.click();
    await page.getByText(`“${label}”, in the order of sending`).waitFor();
    expect(await caption.innerText()).toMatch(/^Present/);
  }

  await page.getByRole('combobox', { name: 'Speed' }).selectOption('4');
  const step = page.getByRole('region', { name: 'Steps' }).getByRole('listitem').first();
  for (let run = 1; run <= 2; run++) {
    await step.getByRole('button').first().click();
    await caption.getByText(/^Past/).waitFor();
    expect(await step.innerText()).toContain('As expected.');
    await caption.getByText('Present').waitFor();
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
  }
});

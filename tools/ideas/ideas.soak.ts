import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { readDocumentedChanges } from './testing/changes.ts';
import { expectGreenSteps, RunningSystem } from './testing/running-system.ts';

// Makes each change of docs/guides/ideas.md under `--watch`, sees the harm that it states, and undoes it.

const harmsBySystem = {
  echo: [{ heading: 'Timeout', step: 2, seen: /HTTP: 200 in [3-9]\d{3} ms/ }],
  kvs: [
    {
      heading: 'Vector clock',
      step: 4,
      seen: /Ada read at kvs-3: 200 "red"\. That is stale: it lacks her own write of "green"/,
    },
  ],
  toystore: [
    { heading: 'LRU cache', step: 5, seen: /^(\w+) was used again, and then \w+ evicted \1\./ },
    { heading: 'Election', step: 3, seen: /no server leads\. The purchase got 503/ },
  ],
  barbershop: [
    {
      heading: 'Circuit breaker',
      lesson: 'gateway',
      step: 6,
      seen: /The breaker of authen-1 is still open, and its probe is overdue/,
    },
    { heading: 'Resuming a chat', step: 2, seen: / [1-9]\d* repeated/ },
    {
      heading: 'Two-phase commit',
      lesson: 'two-phase-commit',
      step: 2,
      seen: /got 409.* sign-in gets 200\. Her chat is gone, and her visit is there\. The services disagree/,
    },
  ],
};
const changes = readDocumentedChanges();

it('has a harm for each section', () => {
  const headings = Object.values(harmsBySystem).flatMap((harms) => harms.map(({ heading }) => heading));
  expect(headings.sort()).toEqual(Object.keys(changes).sort());
});

describe.each(Object.entries(harmsBySystem))('%s', (name, harms) => {
  let system: RunningSystem;

  beforeAll(async () => {
    system = new RunningSystem(name, ['--watch']);
    await system.line(/Watching for changes/);
  }, 600_000);
  afterAll(() => system.checkout.close());

  /** `up` takes one change after the other, so its remark on `.env` marks the end of all restarts. */
  async function save(file, text, service) {
    const from = system.lineCount;
    system.checkout.write(file, text);
    await system.line(new RegExp(`restarting ${service}\\.`), from);

    system.checkout.write('.env', '');
    await system.line(/\.env has changed/, from);
  }

  async function openPage(lesson) {
    const page = await system.openPage(lesson);
    onTestFinished(() => page.close());
    return page;
  }

  it.each(harms)('$heading: the change does its harm, and undoing it ends that', async (harm) => {
    const { heading, lesson, step, seen } = harm;
    const { file, from, to, restart } = changes[heading];
    const original = readFileSync(system.checkout.path(file), 'utf8');

    await save(file, original.replace(from, to), restart);
    const page = await openPage(lesson);
    try {
      await expectGreenSteps(page, step - 1);
      const outcome = await page.pressStep(step);
      expect(outcome).toEqual({ state: 'failed', text: expect.stringMatching(seen), obstacles: [] });
    } finally {
      // The page is still open, with the faults of its steps.
      await save(file, original, restart);
      page.close();
    }

    // The console ends a closed page's delay only after its next frame, and a delay blocks step 1.
    if (name === 'echo')
      await expect.poll(() => system.checkout.holdfast('echo', 'delay')).not.toMatch(/\b3 s/);
    await expectGreenSteps(await openPage(lesson), step);
  });
});

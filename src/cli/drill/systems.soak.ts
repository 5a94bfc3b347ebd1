import { afterEach, describe, expect, it } from 'vitest';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

/** Runs every drill three times on each system, and checks that the drills detect every injected bug. */

let folder: TestFolder;
afterEach(() => folder.close());

const timeout = 45 * 60_000;

describe.each(['echo', 'kvs', 'toystore', 'barbershop'])('%s', (name) => {
  it('passes all drills three times in a row', { timeout }, async () => {
    folder = new TestFolder(systemConfigText(name));
    await folder.up();
    for (let round = 1; round <= 3; round++) {
      const { code, out, err } = await folder.run('drill', 'all');
      expect(code, `round ${round}:\n${out}${err}`).toBe(0);
    }
  });
});

it.each([
  ['kvs', 'lost-write', 'nothing-lost'],
  ['kvs', 'stale-read', 'causal'],
  ['toystore', 'lost-write', 'exactly-once'],
  ['toystore', 'double-write', 'exactly-once'],
  ['barbershop', 'double-message', 'exactly-once'],
])('%s with %s fails its drills: %s is broken', { timeout }, async (name, how, promise) => {
  folder = new TestFolder(systemConfigText(name));
  await folder.up(['--break', how]);
  const { code, out } = await folder.run('drill', 'all');
  expect(code, out).toBe(1);
  // The barbershop's three drills of transactions have clients that send no messages.
  expect(out).toContain(`\n${name === 'barbershop' ? 3 : 0} of `);
  expect(out).toMatch(new RegExp(`\\n {4}${promise} +BROKEN\\n`));
});

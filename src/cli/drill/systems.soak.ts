import { afterEach, describe, expect, inject, it } from 'vitest';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

// Runs drills on each system, and checks that they detect every injected bug. A full soak run repeats every
// drill three times.
const isFull = inject('isFull');
const rounds = isFull ? 3 : 1;
const drills = isFull ? 'all' : 'kill';

let folder: TestFolder;
afterEach(() => folder.close());

const timeout = 45 * 60_000;

describe.each(['echo', 'kvs', 'toystore', 'barbershop'])('%s', (name) => {
  it(`passes drill ${drills} in ${rounds} rounds`, { timeout }, async () => {
    folder = new TestFolder(systemConfigText(name));
    await folder.up();
    for (let round = 1; round <= rounds; round++) {
      const { code, out, err } = await folder.run('drill', drills);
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
  const { code, out } = await folder.run('drill', drills);
  expect(code, out).toBe(1);
  // The barbershop's three transaction drills still pass, because their clients send no chat messages.
  if (isFull) expect(out).toContain(`\n${name === 'barbershop' ? 3 : 0} of `);
  expect(out).toMatch(new RegExp(`\\n {4}${promise} +BROKEN\\n`));
});

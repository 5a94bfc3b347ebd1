import { afterEach, expect, it } from 'vitest';
import { startMs, systemConfigText, TestFolder } from '../testing/harness.ts';

/** The proof that a drill can fail. The console's test has one that passes; `npm run soak` has them all. */

let folder: TestFolder;
afterEach(() => folder.close());

const testMs = 3 * startMs;

it('a kvs that loses writes fails', { timeout: testMs }, async () => {
  folder = new TestFolder(systemConfigText('kvs'));
  await folder.up(['--break', 'lost-write']);
  const { code, out } = await folder.run('drill', 'partition');
  expect(out).toMatch(/FAILED [\s\S]* nothing-lost +BROKEN\n +\S+ was acknowledged, and reads null/);
  expect(code).toBe(1);
  // It was really cut off.
  expect((await folder.run('logs', 'kvs', '-n', '1000')).out).toMatch(/cut off/);
});

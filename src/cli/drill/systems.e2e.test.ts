import { afterEach, expect, it } from 'vitest';
import { systemConfigText, TestFolder } from '../testing/harness.ts';

/**
 * Proves that a drill can fail. The console's tests cover a passing drill, and `npm run soak` runs all
 * drills.
 */

let folder: TestFolder;
afterEach(() => folder.close());

it('the partition drill fails for a kvs that loses writes', async () => {
  folder = new TestFolder(systemConfigText('kvs'));
  await folder.up(['--break', 'lost-write']);
  const { code, out } = await folder.run('drill', 'partition');
  expect(out).toMatch(/FAILED [\s\S]* nothing-lost +BROKEN\n +\S+ was acknowledged, and reads null/);
  expect(code).toBe(1);
  // The logs confirm that the partition took effect.
  expect((await folder.run('logs', 'kvs', '-n', '1000')).out).toMatch(/cut off/);
});

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { raftWalkthroughs } from './testing/stories.ts';

/**
 * `UPDATE_STORIES=1 npm test -- src/storage/replicated-log` regenerates the stored walkthroughs. Review the
 * diff.
 */
const mustUpdate = process.env.UPDATE_STORIES === '1';

it.each(Object.entries(raftWalkthroughs))('story %s matches its recorded trace', (name, tell) => {
  const file = path.join(import.meta.dirname, 'testdata', `${name}.txt`);
  const told = tell();
  if (mustUpdate) writeFileSync(file, told);
  expect(existsSync(file) ? readFileSync(file, 'utf8') : '').toBe(told);
  expect(tell()).toBe(told);
});

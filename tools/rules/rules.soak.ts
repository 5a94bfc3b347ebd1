import { afterAll, describe, expect, it } from 'vitest';
import { CheckoutCopy } from './checkout-copy.ts';
import { editsByTestFile } from './edits.ts';

/** Breaks one rule at a time in a copy of the sources, and expects a file of `npm test` to notice. */

const editsMax = 40;
const copy = new CheckoutCopy();

afterAll(() => copy.remove());

it(`has at most ${editsMax} edits`, () => {
  expect(Object.values(editsByTestFile).flat().length).toBeLessThanOrEqual(editsMax);
});

describe.each(Object.entries(editsByTestFile))('%s', (testFile, edits) => {
  it('is in the quick tier, and passes without an edit', async () => {
    expect(testFile).toMatch(/^[^.]+\.test\.ts$/);
    expect(await copy.test(testFile)).toEqual({ hasPassed: true, failedTests: [] });
  });

  it.each(edits.map((edit) => [edit.fault, edit]))('notices that %s', async (_, edit) => {
    using _edited = copy.apply(edit);

    const { failedTests } = await copy.test(testFile);

    expect(failedTests).not.toEqual([]);
  });
});

import { expect, it } from 'vitest';
import { blockerOfStep } from './step-blocker.ts';

/** Each argument is the number of the step that a step waits for, or undefined if it can start. */
const stepsWaitingFor = (...numbers) =>
  numbers.map((pressFirst, index) => ({
    label: `Label ${index + 1}`,
    findBlocker: async () => pressFirst && { text: `Cause ${index + 1} is missing.`, pressFirst },
  }));

it('lets a step start that finds no blocker, or looks for none', async () => {
  expect(await blockerOfStep(stepsWaitingFor(undefined), 1)).toBeUndefined();
  expect(await blockerOfStep([{ label: 'Of 0.8.0' }], 1)).toBeUndefined();
});

it('says what the pressed step lacks, and names the step that can start', async () => {
  expect(await blockerOfStep(stepsWaitingFor(undefined, undefined, 2, 3), 4)).toEqual({
    text: 'Cause 4 is missing. Press step 2 first: "Label 2".',
    pressFirst: 2,
  });
});

it('ends at steps that wait for each other', async () => {
  expect(await blockerOfStep(stepsWaitingFor(2, 1), 1)).toMatchObject({ pressFirst: 2 });
});

it.each([1, 9])('does not name step %i, which is itself or does not exist', async (number) => {
  expect(await blockerOfStep(stepsWaitingFor(number), 1)).toEqual({ text: 'Cause 1 is missing.' });
});

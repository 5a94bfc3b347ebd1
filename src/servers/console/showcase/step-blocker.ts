import type { Experiment, StepBlocker } from '../../../operations/topology/index.ts';

/**
 * Resolves to what keeps the step with this number from starting, if anything. If the step to press first is
 * blocked too, the result names the one that this waits for, so that the next press achieves something.
 */
export async function blockerOfStep(
  steps: Experiment['steps'],
  number: number,
): Promise<StepBlocker | undefined> {
  const findBlockerOf = async (each: number): Promise<StepBlocker | undefined> =>
    steps[each - 1]?.findBlocker?.();

  const blocker = await findBlockerOf(number);
  if (blocker === undefined) return undefined;

  const visited = [number];
  let pressFirst: number | undefined;
  let next = blocker.pressFirst;
  while (next !== undefined && steps[next - 1] !== undefined && !visited.includes(next)) {
    visited.push(next);
    pressFirst = next;
    next = (await findBlockerOf(next))?.pressFirst;
  }

  if (pressFirst === undefined) return { text: blocker.text };
  const advice = `Press step ${pressFirst} first: "${steps[pressFirst - 1]?.label}".`;
  return { text: `${blocker.text} ${advice}`, pressFirst };
}

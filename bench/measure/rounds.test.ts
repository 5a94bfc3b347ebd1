import { expect, it } from 'vitest';
import { rotateCandidatesForRound, runBenchmarkRounds, throughputSummaryRows } from './rounds.ts';

it('rotates the order of the candidates in each round', () => {
  const orders = [1, 2, 3, 4].map((round) => rotateCandidatesForRound(round, ['a', 'b', 'c']).join(''));
  expect(orders).toEqual(['abc', 'bca', 'cab', 'abc']);
});

it('computes ratios within each round, so that machine drift cancels out', async () => {
  const asked: string[] = [];
  let speed = 1;
  const samples = await runBenchmarkRounds(['slow', 'fast'], 3, async (name) => {
    asked.push(name);
    // The machine becomes twice as fast with each round.
    if (asked.length % 2 === 1) speed *= 2;
    return { perS: name === 'fast' ? 3 * speed : speed, cpuUs: 1 };
  });
  expect(asked).toEqual(['slow', 'fast', 'fast', 'slow', 'slow', 'fast']);
  expect(throughputSummaryRows(samples, 'slow').map(({ name, ratio }) => [name, ratio])).toEqual([
    ['slow', 1],
    ['fast', 3],
  ]);
});

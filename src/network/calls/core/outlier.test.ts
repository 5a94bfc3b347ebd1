import { describe, expect, it } from 'vitest';
import { failsMoreThanPeers, isUnlikelyFailureStreak } from './outlier.ts';

describe('failure rate compared with peers', () => {
  it.each([
    ['only failures, with healthy peers', [0, 5], [20, 0], true],
    ['ten failures against ten peer successes', [0, 10], [10, 0], true],
    ['five failures without peer samples', [0, 5], [0, 0], false],
    ['many failures without peer samples', [0, 30], [0, 0], true],
    ['one failure against many peer successes', [0, 1], [1_000, 0], true],
    ['one failure against few peer successes', [0, 1], [4, 0], false],
    ['poison requests that fail everywhere', [0, 20], [0, 60], false],
    ['occasional poison requests', [14, 6], [40, 20], false],
    ['most of the peers failing too', [0, 20], [10, 50], false],
    ['half of the peers failing too', [0, 30], [40, 40], true],
    ['half failing, with healthy peers', [10, 10], [60, 0], true],
    ['a significant excess below 25 points', [700, 300], [1_000, 80], false],
    ['an excess above 25 points, many samples', [700, 300], [1_000, 20], true],
    ['an excess above 25 points, too few samples', [3, 2], [9, 1], false],
    ['fewer failures than the peers have', [19, 1], [10, 10], false],
    ['no samples of its own', [0, 0], [10, 0], false],
    ['no failure at all', [20, 0], [20, 0], false],
  ] as const)('detects outliers: %s', (_, [good, bad], [peersGood, peersBad], isOutlier) => {
    expect(failsMoreThanPeers({ good, bad }, { good: peersGood, bad: peersBad })).toBe(isOutlier);
  });
});

describe('consecutive failures compared with peers', () => {
  it.each([
    ['five, with peers that never fail', 5, [20, 0], true],
    ['three, against few peer successes', 3, [20, 0], false],
    ['three, against many peer successes', 3, [1_000, 0], true],
    ['five, without peer samples', 5, [0, 0], false],
    ['eight, without peer samples', 8, [0, 0], true],
    ['ten, when a third of peer calls fail', 10, [200, 100], false],
    ['thirteen, when a third of peer calls fail', 13, [200, 100], true],
    ['any number, when all peers fail', 1_000, [0, 1_000], false],
  ] as const)('decides whether a run of failures is significant: %s', (_, inARow, [good, bad], isNone) => {
    expect(isUnlikelyFailureStreak(inARow, { good, bad })).toBe(isNone);
  });
});

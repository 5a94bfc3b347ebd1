import { expect, it } from 'vitest';
import { describeScalingConclusions } from './conclusions.ts';
import type { SizeStatistics, StoreScalingSummary } from './figures.ts';
import { parameterSweeps, parametersForSweepValue } from './settings.ts';
import { linkTrafficCategories } from './traffic.ts';

const sizes = (mean: number): SizeStatistics => ({ mean, p50: mean, p99: 2 * mean, max: 3 * mean });
const none = Object.fromEntries(
  linkTrafficCategories.map((purpose) => [purpose, 0]),
) as unknown as StoreScalingSummary['perWrite'];

/** Returns the metrics of a well-behaved store, in which costs grow only with the number of replicas. */
function figuresFor(setting: StoreScalingSummary['setting']): StoreScalingSummary {
  const { replicas, restarts } = setting;
  const origins = replicas + restarts;
  const perWrite = { ...none, writes: 150 * (replicas - 1), claims: replicas ** 3, antiEntropy: 10 };
  return {
    setting,
    tokens: sizes(20),
    readersTokens: sizes(20),
    entriesMax: replicas,
    perWrite,
    perWriteTotal: perWrite.writes + perWrite.claims + perWrite.antiEntropy,
    idlePerS: none,
    idlePerSTotal: 100 * origins,
    origins,
    claimPairs: replicas * origins,
    writesPerS: 100,
    failures: 0,
    spread: 0,
  };
}

/** Returns the conclusions for the metrics of `figuresFor` after applying `change`. */
function said(change: (figures: StoreScalingSummary) => Partial<StoreScalingSummary> = () => ({})): string {
  const measured = parameterSweeps.map((axis) => ({
    axis,
    figures: axis.values.map((value) => {
      const figures = figuresFor(parametersForSweepValue(axis, value));
      return { ...figures, ...change(figures) };
    }),
  }));
  return describeScalingConclusions(measured).join(' ').replace(/\s+/g, ' ');
}

it('the conclusions state the measured sizes and growth rates', () => {
  expect(said()).toContain('A token has at most 1 entry for each replica: up to 60 bytes with 3 replicas');
  expect(said()).toContain('costs 150 to 150 bytes for each other replica, so it grows in proportion.');
  expect(said()).toContain(
    'claims grew with the power 3.0 of their number, anti-entropy with 0.0, records',
  );
  expect(said()).toContain('Tokens do not grow with their number, writes do not grow with their number.');
  expect(said()).toContain('on average before the first and 20.0 after 100: tokens do not grow');
  expect(said()).toContain('with the power 1.0 of the number of incarnations: the claims');
  expect(said()).toContain('of ended incarnations are forgotten.');
});

it.each<[string, (figures: StoreScalingSummary) => Partial<StoreScalingSummary>, string]>([
  ['entries', ({ setting }) => ({ entriesMax: 2 * setting.replicas }), 'at most 2 entries for each'],
  [
    'records',
    ({ setting, perWrite }) => ({ perWrite: { ...perWrite, writes: setting.replicas ** 2 } }),
    'so it grows out of proportion.',
  ],
  ['tokens with clients', ({ setting }) => ({ tokens: sizes(setting.clients) }), 'Tokens grow by 99900 %'],
  ['writes', ({ setting }) => ({ perWriteTotal: 990 + setting.clients }), 'writes grow by 999 %'],
  [
    'tokens with restarts',
    ({ setting }) => ({ tokens: sizes(10 + setting.restarts) }),
    'tokens grow by 1000 %',
  ],
  ['claims', ({ origins }) => ({ claimPairs: origins ** 2 }), 'of ended incarnations are kept.'],
])('the conclusions report growth of %s only when it was measured', (_, change, sentence) => {
  expect(said()).not.toContain(sentence);
  expect(said(change)).toContain(sentence);
});

it('explains why tokens become smaller only when they do', () => {
  const explanation = 'returns less often';
  expect(said()).not.toContain(explanation);
  expect(said(({ setting }) => ({ tokens: sizes(30 - Math.log10(setting.clients)) }))).toContain(
    explanation,
  );
});

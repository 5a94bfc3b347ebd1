import { describe, expect, it } from 'vitest';
import { plantedBugScenarios, plantedBugSuiteName } from './catalog.ts';
import { parseSimulationCliOptions, type SimulationCliOptions } from './options.ts';
import { runSelectedScenarios } from './session.ts';

async function run(
  options: Partial<SimulationCliOptions>,
  regressions = new Map<string, readonly number[]>(),
) {
  const lines: string[] = [];
  const all = { scenario: undefined, seed: undefined, seeds: 3, trace: false, ...options };
  // Two planted bugs are enough here, because `npm test` checks all of them after the tests have passed.
  const planted = plantedBugScenarios.slice(0, 2);
  const sum = await runSelectedScenarios({
    options: all,
    regressions,
    planted,
    print: (line) => lines.push(line),
  });
  return { ...sum, lines };
}

describe('npm run sim', () => {
  it('runs every scenario, the regressions first, and the canaries', async () => {
    const { passed, failed, lines } = await run({ seeds: 1 }, new Map([['registry', [1404]]]));
    expect([passed, failed]).toEqual([13, 0]);
    const perScenario = lines.filter((line) => !line.startsWith(' '));
    expect(perScenario[0]).toMatch(
      /^registry: 1 regressions and 1 seeds, \d+ events, \d+ events\/s: passed$/,
    );
    expect(perScenario[1]).toMatch(/^calls: 1 seeds, .*: passed$/);
    expect(perScenario[2]).toMatch(/^causal: 1 seeds, .*: passed$/);
    expect(perScenario[3]).toMatch(/^causal-restart: 1 seeds, .*: passed$/);
    expect(perScenario[4]).toMatch(/^causal-copy: 1 seeds, .*: passed$/);
    expect(perScenario[5]).toMatch(/^causal-merge: 1 seeds, .*: passed$/);
    expect(perScenario[6]).toMatch(/^log: 1 seeds, .*: passed$/);
    expect(perScenario[7]).toMatch(/^toystore: 1 seeds, .*: passed$/);
    expect(perScenario[8]).toMatch(/^log-restored: 1 seeds, .*: passed$/);
    expect(perScenario[9]).toMatch(/^log-wiped-majority: 1 seeds, .*: passed$/);
    expect(perScenario[10]).toMatch(/^log-renumbered: 1 seeds, .*: passed$/);
    expect(perScenario[11]).toMatch(/^log-large-results: 1 seeds, .*: passed$/);
    expect(perScenario[12]).toMatch(/^canaries: 2 of 2 planted bugs found: passed$/);
  });

  it('reports a failure with the end of its trace, its cause and a replay command', async () => {
    const { passed, failed, lines } = await run({ scenario: 'registry-no-renewal' });
    expect([passed, failed]).toEqual([0, 1]);
    const text = lines.join('\n');
    expect(text).toMatch(/registry-no-renewal fails with seed \d+ after .* s: .+/);
    expect(text).toMatch(/^Replay: npm run sim -- --scenario=registry-no-renewal --seed=\d+$/m);
    expect(text.split('\n').filter((line) => / ms {2}/.test(line))).toHaveLength(40);
    expect(lines.at(-1)).toMatch(/^registry-no-renewal: .*: FAILED$/);
  });

  it('runs each seed from the first one once across threads, and goes on after failures', async () => {
    const range = { scenario: 'registry-no-renewal', firstSeed: 500, seeds: 27, workers: 2 };
    const { failed, lines } = await run({ ...range, keepGoing: true });
    expect(failed).toBe(1);
    expect(lines.at(-2)).toMatch(/: failed seeds: 500 501 .* 524 525 526$/);
    expect(lines.at(-1)).toMatch(/: 27 seeds from 500, .*: FAILED$/);
  });

  it('counts the runs that reach a stated limit, and does not fail them', async () => {
    const { failed, lines } = await run({ scenario: 'log-restored', seeds: 24 });
    const runsAtLimit = Number(/at a stated limit: (\d+)/.exec(lines.join('\n'))?.[1]);
    expect(failed).toBe(0);
    expect(runsAtLimit).toBeGreaterThan(0);
    expect(runsAtLimit).toBeLessThan(12);
  });

  it('prints the full trace of a single seed deterministically', async () => {
    const first = await run({ scenario: 'registry', seed: 7 });
    const second = await run({ scenario: 'registry', seed: 7 });
    expect(first.lines).toEqual(second.lines);
    expect(first.lines.length).toBeGreaterThan(1000);
    expect(first.lines.join('\n')).not.toContain('left out');
    expect(first.lines.at(-1)).toMatch(/^registry: seed 7, .* trace [0-9a-f]{16}, twice the same: passed$/);
    expect((await run({ scenario: 'registry', seed: 8 })).lines.at(-1)).not.toBe(first.lines.at(-1));
  });
});

describe('the options of npm run sim', () => {
  it.each([
    [[], { scenario: undefined, seed: undefined, seeds: undefined, trace: false }],
    [
      ['--scenario=registry', '--seed=0'],
      { scenario: 'registry', seed: 0, seeds: undefined, trace: false },
    ],
    [['--seeds', '50'], { scenario: undefined, seed: undefined, seeds: 50, trace: false }],
    [
      ['--scenario', plantedBugSuiteName, '--trace'],
      { scenario: plantedBugSuiteName, seed: undefined, seeds: undefined, trace: true },
    ],
  ])('parses %j', (args, options) => {
    expect(parseSimulationCliOptions(args)).toEqual({ ok: true, options });
  });

  it.each([
    [['--scenario=nothing'], /There is no scenario "nothing"/],
    [['--seed=x'], /--seed takes a whole number from 0/],
    [['--seeds=0'], /--seeds takes a whole number from 1/],
    [['--seed=4294967296'], /--seed takes a whole number/],
    [['--workers=0'], /--workers takes a whole number from 1/],
    [['--first-seed=4294967295', '--seeds=2'], /Choose a lower --first-seed/],
    [['--first-seed=5', '--seed=2'], /not both/],
    [['--sedes=1'], /--sedes/],
    [['--help'], /^npm run sim/],
  ])('prints the usage for %j', (args, text) => {
    const parsed = parseSimulationCliOptions(args);
    expect(parsed.ok ? '' : parsed.text).toMatch(text);
    expect(parsed.ok ? '' : parsed.text).toMatch(/Scenarios:\n {2}registry/);
  });
});

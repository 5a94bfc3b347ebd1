// `npm test` runs the quick tier: the tests that need only Node, and a short simulation. With `--e2e` it runs
// the remaining tests, and a longer simulation. Other arguments go to vitest, and select tests of either
// tier. `--shard=2/4` runs a part of a tier, and the first part has the simulation.
// The last line is `N passed, N failed`, the sum of tests and scenarios.

import path from 'node:path';
import { ensureSharedBuild } from './build/ensure.ts';
import { formatTestSummaryLine, sumTestRunOutcomes, type TestRunOutcome } from './test/outcome.ts';
import { excludeTestsWithoutServer, testServerDependencies } from './test/servers.ts';
import { runAllSimulationScenarios } from './test/simulation.ts';
import { runVitest } from './test/vitest.ts';
import { findWaitingTestFiles } from './test/waiting-files.ts';

const root = path.resolve(import.meta.dirname, '..');
const isE2e = process.argv.includes('--e2e');
const simulationOptions = isE2e ? ['--seeds=25'] : ['--seeds=3', '--quick'];
const shard = process.argv.filter((arg) => arg.startsWith('--shard='));
const isFirstShard = shard.every((arg) => arg.startsWith('--shard=1/'));
const args = process.argv.slice(2).filter((arg) => arg !== '--e2e');
const everything = args.length === shard.length;
// Tests that an explicit selection excludes are skipped on purpose.
const isCi = process.env.CI === 'true';
const strict = everything && isCi;

let interrupted = false;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(signal, () => {
    interrupted = true;
  });
}

const e2eEndings = ['e2e', 'solo', ...testServerDependencies.map(({ name }) => name)].map(
  (name) => `.${name}.test.ts`,
);
const waitingFiles = everything && isE2e ? findWaitingTestFiles(root, e2eEndings) : [];
const e2eTier = [
  ...e2eEndings,
  '--exclude=**/*.solo.*',
  ...waitingFiles.map((file) => `--exclude=${file}`),
];
// Quick tests must pass on an overloaded machine, so a third worker may use the time in which others wait.
const quickTier = ['--maxWorkers=3', ...e2eEndings.map((ending) => `--exclude=**/*${ending}`)];
const tier = isE2e ? e2eTier : quickTier;
// A test that is named on the command line runs even if the server that it needs is missing, so that it shows
// why it cannot pass.
const leftOut =
  everything && isE2e ? await excludeTestsWithoutServer(root, isCi) : { args: [], remarks: [] };
const oneWorker = ['--maxWorkers=1', '--passWithNoTests', ...leftOut.args, ...shard];

// The build takes longer than a few quick test files would gain from it.
const isQuickFile = (arg: string): boolean =>
  arg.endsWith('.test.ts') && !e2eEndings.some((ending) => arg.endsWith(ending));
if (everything || !args.every(isQuickFile)) ensureSharedBuild();

const tests = runVitest(root, everything ? [...tier, ...leftOut.args, ...shard] : args, { strict });
const simulation =
  everything && isFirstShard ? runAllSimulationScenarios(root, simulationOptions, tests) : undefined;
const outcomes: TestRunOutcome[] = [];
if (waitingFiles.length > 0) {
  // These tests need little CPU, so they get an additional worker.
  outcomes.push(await runVitest(root, [...waitingFiles, ...oneWorker], { strict, printAfter: tests }));
}
outcomes.push(await tests, { passed: 0, failed: 0, remarks: leftOut.remarks });
const simulated = await simulation;
if (simulated !== undefined && !interrupted) outcomes.push(simulated);
if (everything && isE2e && !interrupted) {
  // These tests have real deadlines, which they would miss if other tests shared the cores.
  outcomes.push(await runVitest(root, ['.solo.', ...oneWorker], { strict }));
}

if (interrupted) outcomes.push({ passed: 0, failed: 1, remarks: ['Interrupted: not everything ran.'] });
const outcome = sumTestRunOutcomes(outcomes);
console.log('');
for (const remark of outcome.remarks) console.log(remark);
console.log(formatTestSummaryLine(outcome));
process.exitCode = outcome.failed === 0 ? 0 : 1;

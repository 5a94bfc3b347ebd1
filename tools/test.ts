// `npm test` runs the quick tier: the tests that need only Node, and a short simulation. With `--e2e` it runs
// the remaining tests, and a longer simulation. Other arguments go to vitest, and select tests of either
// tier. `--shard=2/4` runs a part of a tier, and the first part has the simulation.
// `--postgres=only` runs the long tier's tests that need PostgreSQL, and `--postgres=platform` keeps only
// the platform's own among those. CI uses the two for its two versions of the server.
// The last line is `N passed, N failed`, the sum of tests and scenarios.

import path from 'node:path';
import { ensureSharedBuild } from './build/ensure.ts';
import { startCpuTimer } from './test/cpu-time.ts';
import { formatTestSummaryLine, sumTestRunOutcomes, type TestRunOutcome } from './test/outcome.ts';
import { excludeTestsWithoutServer, testServerDependencies } from './test/servers.ts';
import { runAllSimulationScenarios } from './test/simulation.ts';
import { runVitest } from './test/vitest.ts';

const root = path.resolve(import.meta.dirname, '..');
const describeCpuTime = startCpuTimer();
const isE2e = process.argv.includes('--e2e');
const simulationOptions = isE2e ? ['--seeds=25'] : ['--seeds=3', '--quick'];
const shard = process.argv.filter((arg) => arg.startsWith('--shard='));
const isFirstShard = shard.every((arg) => arg.startsWith('--shard=1/'));
const isOnlyPostgres = process.argv.includes('--postgres=only');
const args = process.argv.slice(2).filter((arg) => arg !== '--e2e' && !arg.startsWith('--postgres='));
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
const e2eTier = [...(isOnlyPostgres ? ['.postgres.'] : e2eEndings), '--exclude=**/*.solo.*'];
const postgresExclusions = process.argv.includes('--postgres=platform')
  ? ['--exclude={systems,simulations,src/cli,src/verification}/**/*.postgres.*']
  : [];
const quickTier = e2eEndings.map((ending) => `--exclude=**/*${ending}`);
// Most files also wait, so it takes three workers to keep two cores busy.
const tier = [...(isE2e ? e2eTier : quickTier), '--maxWorkers=3'];
// A test that is named on the command line runs even if the server that it needs is missing, so that it shows
// why it cannot pass.
const leftOut =
  everything && isE2e ? await excludeTestsWithoutServer(root, isCi) : { args: [], remarks: [] };
const ofWholeTier = [
  '--reporter=./tools/test/duration-reporter.ts',
  ...leftOut.args,
  ...postgresExclusions,
  ...shard,
];

/** These solo files need little CPU, so they do not disturb one another. */
const waitingSoloFiles = [
  'src/network/registry/driver/outage.solo.redis.test.ts',
  'src/network/registry/driver/store.solo.redis.test.ts',
  'systems/kvs/survival/hostile-peer-snapshot.solo.test.ts',
];
/** Solo files have real deadlines, which they would miss if other tests shared the cores. */
const soloRuns = isOnlyPostgres
  ? [['.solo.postgres.', '--maxWorkers=1']]
  : [
      [...waitingSoloFiles, `--maxWorkers=${waitingSoloFiles.length}`],
      ['.solo.', ...waitingSoloFiles.map((file) => `--exclude=${file}`), '--maxWorkers=1'],
    ];

// The build takes longer than a few quick test files would gain from it.
const isQuickFile = (arg: string): boolean =>
  arg.endsWith('.test.ts') && !e2eEndings.some((ending) => arg.endsWith(ending));
if (everything || !args.every(isQuickFile)) ensureSharedBuild();

const tests = runVitest(root, everything ? [...tier, ...ofWholeTier] : args, { strict });
const simulation =
  everything && isFirstShard && !isOnlyPostgres
    ? runAllSimulationScenarios(root, simulationOptions, tests)
    : undefined;
const outcomes: TestRunOutcome[] = [await tests, { passed: 0, failed: 0, remarks: leftOut.remarks }];
const simulated = await simulation;
if (simulated !== undefined && !interrupted) outcomes.push(simulated);
if (everything && isE2e) {
  for (const soloRun of soloRuns) {
    if (interrupted) break;
    outcomes.push(await runVitest(root, [...soloRun, '--passWithNoTests', ...ofWholeTier], { strict }));
  }
  console.log(`\n${describeCpuTime()}`);
}

if (interrupted) outcomes.push({ passed: 0, failed: 1, remarks: ['Interrupted: not everything ran.'] });
const outcome = sumTestRunOutcomes(outcomes);
console.log('');
for (const remark of outcome.remarks) console.log(remark);
console.log(formatTestSummaryLine(outcome));
process.exitCode = outcome.failed === 0 ? 0 : 1;

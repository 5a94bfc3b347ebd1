// `npm run sim`: runs whole clusters in one process, on virtual time, with injected faults. The last line is
// `N passed, N failed`.

import { parseSimulationCliOptions } from './options.ts';
import { readRegressionSeeds } from './regressions.ts';
import { runSelectedScenarios } from './session.ts';

const parsed = parseSimulationCliOptions(process.argv.slice(2));
if (parsed.ok) {
  const print = (line: string): void => console.log(line);
  const { passed, failed } = await runSelectedScenarios({
    options: parsed.options,
    regressions: readRegressionSeeds(),
    print,
  });
  console.log(`${passed} passed, ${failed} failed`);
  process.exitCode = failed === 0 ? 0 : 1;
} else {
  console.log(parsed.text);
  process.exitCode = process.argv.includes('--help') || process.argv.includes('-h') ? 0 : 2;
}

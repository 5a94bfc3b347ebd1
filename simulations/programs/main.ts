// Simulates one program of the matrix: node simulations/programs/main.ts express-pg.cjs bug|corrected [seeds]

import { simulate } from 'holdfast/simulate';
import { walletSimulationOptions } from './matrix.ts';

const [main = '', version, seeds = '50'] = process.argv.slice(2);
try {
  const options = walletSimulationOptions(main, version === 'bug' ? 'bug' : 'corrected');
  const { outcomes, faults, traceHash } = await simulate({ ...options, seeds: Number(seeds) });
  process.stdout.write(`${JSON.stringify({ outcomes, faults, traceHash })}\n`);
} catch (error) {
  process.stdout.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
}

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { runNode } from './child.ts';
import type { TestRunOutcome } from './outcome.ts';

/**
 * Runs every scenario with these options. Its output is shown once the tests are done. A long run yields to
 * their deadlines. A quick run keeps its priority, or any busy program could starve it.
 */
export async function runAllSimulationScenarios(
  root: string,
  options: readonly string[],
  tests: Promise<unknown>,
): Promise<TestRunOutcome> {
  const program = path.join('simulations', 'main.ts');
  if (!fs.existsSync(path.join(root, program))) {
    return { passed: 0, failed: 1, remarks: [`${program} is missing: no scenario ran.`] };
  }
  const lines = [`\nSimulation: ${options.join(' ')}`];
  let sum: RegExpExecArray | undefined;
  const end = await runNode(
    [program, ...options],
    { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] },
    ({ pid, stdout }) => {
      if (pid === undefined || stdout === null) return;
      if (!options.includes('--quick')) os.setPriority(pid, os.constants.priority.PRIORITY_LOW);
      createInterface({ input: stdout }).on('line', (line) => {
        sum = /^(\d+) passed, (\d+) failed$/.exec(line.trim()) ?? undefined;
        // The prefix distinguishes this line from the grand total that ends the run.
        lines.push(sum === undefined ? line : `Simulation: ${line.trim()}`);
      });
    },
  );
  await tests;
  for (const line of lines) console.log(line);
  return outcomeOf(sum, end);
}

function outcomeOf(sum: RegExpExecArray | undefined, end: number | string): TestRunOutcome {
  if (sum === undefined) {
    return {
      passed: 0,
      failed: 1,
      remarks: [`The simulation ended early (${end}), without its last line.`],
    };
  }
  const passed = Number(sum[1]);
  const failed = Number(sum[2]);
  if (end !== 0 && failed === 0) {
    return {
      passed,
      failed: 1,
      remarks: [`The simulation ended with ${end} although no scenario failed.`],
    };
  }
  return { passed, failed, remarks: failed === 0 ? [] : ['Failed: the simulation, see above.'] };
}

import { fileURLToPath } from 'node:url';
import { runNodeSync } from 'holdfast/service/testing';
import { describe, expect, it } from 'vitest';
import { readRegressionSeeds } from './regressions.ts';

const main = fileURLToPath(new URL('./main.ts', import.meta.url));

function simulate(...args: string[]) {
  const { status, stdout } = runNodeSync([main, ...args], { plain: true });
  return { status, last: stdout.trimEnd().split('\n').at(-1), stdout };
}

describe('the simulation command', () => {
  it('prints a summary last and reports the result in its exit code', () => {
    expect(simulate('--scenario=registry', '--seeds=2')).toMatchObject({
      status: 0,
      last: '1 passed, 0 failed',
    });
    expect(simulate('--scenario=registry-no-renewal', '--seed=1')).toMatchObject({
      status: 1,
      last: '0 passed, 1 failed',
    });
    expect(simulate('--scenario=nothing').status).toBe(2);
    expect(simulate('--help').status).toBe(0);
  });
});

describe('regressions.txt', () => {
  it('can be read, and names scenarios that exist', () => {
    const regressions = readRegressionSeeds();
    expect(regressions.get('registry')).toContain(1404);
    const { stdout } = simulate('--help');
    for (const name of regressions.keys()) expect(stdout).toContain(`  ${name} `);
  });
});

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runNodeSync } from '../src/application/service/testing/index.ts';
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

  it('records trace hashes, and names the seeds that differ from a recording or are missing in it', () => {
    const folder = mkdtempSync(path.join(tmpdir(), 'hashes-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = path.join(folder, 'before.txt');
    const registry = (...args) => simulate('--scenario=registry', ...args);

    expect(registry('--seeds=3', `--record=${file}`).status).toBe(0);
    expect(registry('--seeds=3', `--record=${file}`).stdout).toContain('exists. Delete it');
    expect(registry('--seeds=2', `--compare=${file}`).status).toBe(0);

    const changed = readFileSync(file, 'utf8').replace(/registry 2 \w+/, 'registry 2 0000000000000000');
    writeFileSync(file, changed);
    const { status, stdout } = registry('--seeds=4', `--compare=${file}`);
    expect(status).toBe(1);
    expect(stdout).toContain('2 of 4 traces are as recorded');
    expect(stdout).toContain('seeds with another trace: 2\n');
    expect(stdout).toContain('seeds that are not recorded: 4\n');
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

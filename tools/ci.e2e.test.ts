import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { describe, expect, it } from 'vitest';

/** Runs .ci/run, from another folder, on a project with the given npm scripts. */
function ciRun(scripts: { check: string; test: string }): { status: number | null; lines: string[] } {
  const root = fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast ci '));
  try {
    fs.cpSync(path.resolve(import.meta.dirname, '../.ci/run'), path.join(root, '.ci/run'));
    // The real script installs packages and starts servers.
    fs.writeFileSync(path.join(root, '.ci/prepare'), 'echo prepared');
    fs.writeFileSync(path.join(root, '.ci/postgres-18'), 'echo 100 passed, 0 failed');
    fs.writeFileSync(
      path.join(root, 'package.json'),
      JSON.stringify({ scripts: { ...scripts, 'test:e2e': 'echo 10 passed, 0 failed #' } }),
    );
    const { status, stdout } = spawnSync('bash', [path.join(root, '.ci', 'run')], {
      cwd: os.tmpdir(),
      encoding: 'utf8',
    });
    return { status, lines: stdout.trimEnd().split('\n') };
  } finally {
    fs.rmSync(root, { recursive: true });
  }
}

describe('.ci/run', () => {
  it('prints the total of both tiers and of the run on PostgreSQL 18 last', () => {
    const { status, lines } = ciRun({ check: 'echo CI=$CI', test: 'echo 3 passed, 0 failed' });
    expect(lines.at(-1)).toBe('113 passed, 0 failed');
    expect(lines[0]).toBe('prepared');
    expect(lines).toContain('CI=true');
    expect(status).toBe(0);
  });

  it('counts a failed check as a failure, and still runs the tests', () => {
    const { status, lines } = ciRun({ check: 'exit 2', test: 'echo 3 passed, 1 failed; exit 1' });
    expect(lines.at(-1)).toBe('113 passed, 2 failed');
    expect(status).toBe(1);
  });

  it('counts a test run that exits with an error as failed', () => {
    expect(ciRun({ check: 'true', test: 'exit 7' })).toMatchObject({ status: 1 });
    const { status, lines } = ciRun({ check: 'true', test: 'echo 3 passed, 0 failed; exit 1' });
    expect(lines.at(-1)).toBe('113 passed, 1 failed');
    expect(status).toBe(1);
  });
});

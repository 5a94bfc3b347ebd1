import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runNodeSync } from '../../src/application/service/testing/index.ts';

const tools = path.resolve(import.meta.dirname, '..');
const passingTest = "import { it } from 'vitest';\nit('works', () => {});";
let root: string;

beforeEach(() => {
  root = fs.mkdtempSync(path.join(os.tmpdir(), 'holdfast-test-'));
  fs.cpSync(path.join(tools, 'test'), path.join(root, 'tools', 'test'), { recursive: true });
  fs.cpSync(path.join(tools, 'test.ts'), path.join(root, 'tools', 'test.ts'));
  write('tools/build/ensure.ts', 'export function ensureSharedBuild() {}');
  fs.rmSync(path.join(root, 'tools', 'test', 'test.e2e.test.ts'));
  fs.symlinkSync(path.resolve(tools, '..', 'node_modules'), path.join(root, 'node_modules'), 'junction');
  write('package.json', '{ "type": "module" }');
  write('vitest.config.ts', "export default { test: { include: ['src/**/*.test.ts'] } };");
  write(
    'src/fine.test.ts',
    "import { it } from 'vitest';\nit('works', () => {});\nit('is good', () => {});",
  );
  write('simulations/main.ts', "console.log('scenario a: fine'); console.log('3 passed, 0 failed');");
});

afterEach(() => {
  fs.rmSync(root, { recursive: true, force: true });
});

function write(name: string, text: string): void {
  fs.mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  fs.writeFileSync(path.join(root, name), text);
}

/** Runs `npm test`. `end` holds the last lines: the remarks and the total. */
function npmTest(
  args: readonly string[] = [],
  ci = false,
  more: NodeJS.ProcessEnv = {},
): { status: number | null; end: string[]; all: string } {
  const { CI: _, VITEST: __, ...env } = process.env;
  const { status, stdout, stderr } = runNodeSync(['tools/test.ts', ...args], {
    cwd: root,
    plain: true,
    env: { ...env, ...(ci ? { CI: 'true' } : {}), ...more },
  });
  const end = stdout.slice(stdout.lastIndexOf('\n\n') + 2).trimEnd();
  return { status, end: end.split('\n'), all: stdout + stderr };
}

describe('npm test', () => {
  it('never retries a failed test, even in CI', () => {
    const counted =
      "let runs = 0;\nit('starts badly', () => { runs += 1; if (runs === 1) throw new Error('at first'); });";
    write('src/moody.test.ts', `import { it } from 'vitest';\n${counted}`);
    expect(npmTest().end.at(-1)).toBe('5 passed, 1 failed');
    expect(npmTest([], true).end.at(-1)).toBe('5 passed, 1 failed');
  });

  it('runs each test in exactly one tier', () => {
    write('src/slow.e2e.test.ts', "import { it } from 'vitest';\nit('is slow', () => {});");
    write('src/tight.solo.test.ts', "import { it } from 'vitest';\nit('runs alone', () => {});");
    expect(npmTest().end).toEqual(['5 passed, 0 failed']);
    expect(npmTest(['--e2e']).end).toEqual(['5 passed, 0 failed']);
  });

  it('runs the waiting solo files beside one another, and then the others alone', () => {
    const meeting = (own, other) => `
      import fs from 'node:fs';
      import { expect, it } from 'vitest';
      it('meets', async () => {
        fs.writeFileSync('${own}', '');
        await expect.poll(() => fs.existsSync('${other}'), { timeout: 60_000 }).toBe(true);
      }, 180_000);`;
    write('src/slow.e2e.test.ts', passingTest);
    write('src/tight.solo.test.ts', passingTest);
    write('src/network/registry/driver/store.solo.redis.test.ts', meeting('store', 'outage'));
    write('src/network/registry/driver/outage.solo.redis.test.ts', meeting('outage', 'store'));
    write(
      'tools/test/servers.ts',
      `export const testServerDependencies = [{ name: 'redis' }];
       export const excludeTestsWithoutServer = () => ({ args: [], remarks: [] });`,
    );

    const { end, all } = npmTest(['--e2e']);
    expect(end).toEqual(['7 passed, 0 failed']);
    expect(all).toMatch(/slow\.e2e.*store\.solo.*tight\.solo/s);
  });

  it('runs each file of the long tier in exactly one shard, and prints the CPU time', () => {
    for (const name of ['a.e2e', 'b.e2e', 'c.solo']) write(`src/${name}.test.ts`, passingTest);

    const runs = ['1/2', '2/2'].map((shard) => npmTest(['--e2e', `--shard=${shard}`]));

    expect(runs.map(({ end }) => end)).toEqual([['5 passed, 0 failed'], ['1 passed, 0 failed']]);
    expect(runs[0].all).toMatch(/^CPU time of the machine: \d+ s in [\d.]+ minutes, \d+ % of \d+ cores/m);
  });

  it('starts the listed files first, from the longest', () => {
    write(
      'vitest.config.ts',
      `import { LongestFirstSequencer as sequencer } from './tools/test/longest-first.ts';
       export default { test: { include: ['src/**/*.test.ts'], maxWorkers: 1, sequence: { sequencer } } };`,
    );
    for (const name of ['long', 'longest']) write(`src/${name}.test.ts`, passingTest);
    write('tools/test/durations.json', '{ "src/long.test.ts": 5, "src/longest.test.ts": 50 }');

    expect(npmTest(['src/']).all).toMatch(/longest\.test.*long\.test.*fine\.test/s);
  });

  it('rewrites the list of durations from a run, with hooks, and keeps the other tier', () => {
    const slowHook = 'beforeAll(() => new Promise((resolve) => setTimeout(resolve, 3_000)));';
    write('src/hook.test.ts', `import { beforeAll } from 'vitest';\n${passingTest}\n${slowHook}`);
    write('src/slow.e2e.test.ts', passingTest);
    write('tools/test/durations.json', '{ "src/slow.e2e.test.ts": 9, "src/gone.test.ts": 9 }');
    const update = () => runNodeSync(['tools/test/update-durations.ts'], { cwd: root, plain: true });
    expect(update()).toMatchObject({ status: 1, stderr: expect.stringContaining('No whole tier has run') });

    npmTest();
    update();

    const durations = JSON.parse(fs.readFileSync(path.join(root, 'tools/test/durations.json'), 'utf8'));
    expect(durations).toMatchObject({ 'src/hook.test.ts': expect.any(Number), 'src/slow.e2e.test.ts': 9 });
    expect(Object.keys(durations)).not.toContain('src/gone.test.ts');
  });

  it('starts no further tests after SIGTERM', () => {
    write('src/tight.solo.test.ts', "import { it } from 'vitest';\nit('runs alone', () => {});");
    write('simulations/main.ts', "process.kill(process.ppid, 'SIGTERM');");

    const { status, end, all } = npmTest(['--e2e']);
    expect(end).toContain('Interrupted: not everything ran.');
    expect(all).not.toContain('tight.solo');
    expect(status).toBe(1);
  });

  it('prints the total of tests and scenarios last', () => {
    const { status, end, all } = npmTest();
    expect(end).toEqual(['5 passed, 0 failed']);
    expect(all).toContain('scenario a: fine\nSimulation: 3 passed, 0 failed\n');
    expect(status).toBe(0);
  });

  it('runs only the tests it is given', () => {
    write(
      'src/other.test.ts',
      "import { it } from 'vitest';\nit('fails', () => { throw new Error('no'); });",
    );
    expect(npmTest(['src/fine']).end).toEqual(['2 passed, 0 failed']);
    const { status, end } = npmTest(['src/other']);
    expect(end).toEqual([
      expect.stringMatching(/^Failed: src\/other.test.ts > fails: \w*Error: /),
      '0 passed, 1 failed',
    ]);
    expect(status).toBe(1);
  });

  it('counts a test file that cannot load and a failed simulation as failures', () => {
    write('src/broken.test.ts', "import './gone.ts';");
    write(
      'src/late.test.ts',
      "import { it } from 'vitest';\nit('ok', () => { Promise.reject(new Error('late')); });",
    );
    write('simulations/main.ts', "console.log('1 passed, 2 failed'); process.exit(1);");
    const { status, end } = npmTest();
    expect(end).toEqual([
      'Failed: src/broken.test.ts',
      'Failed: the simulation, see above.',
      '4 passed, 3 failed',
    ]);
    expect(status).toBe(1);
  });

  it('fails on an unhandled rejection that no test caught', () => {
    write(
      'src/late.test.ts',
      "import { it } from 'vitest';\nit('ok', () => { Promise.reject(new Error('late')); });",
    );
    expect(npmTest(['src/late']).end).toEqual([
      'vitest ended with 1 although no test failed: see its output above.',
      '1 passed, 1 failed',
    ]);
  });

  it('lists skipped tests, and counts them as failures in CI', () => {
    write(
      'src/some.test.ts',
      "import { it } from 'vitest';\nit.skip('later', () => {});\nit.todo('never');",
    );
    expect(npmTest().end).toEqual([
      'Skipped: src/some.test.ts > later',
      'Skipped: src/some.test.ts > never',
      '5 passed, 0 failed',
    ]);
    const { status, end } = npmTest([], true);
    expect(end).toEqual([
      'Skipped, which CI does not accept: src/some.test.ts > later',
      'Skipped, which CI does not accept: src/some.test.ts > never',
      '5 passed, 2 failed',
    ]);
    expect(status).toBe(1);
  });

  describe('without a server that a test needs', () => {
    // An empty PATH hides redis-server, because the test cannot control what listens on the port.
    const run = (args, isCi) => npmTest(args, isCi, { PATH: path.join(root, 'empty') });
    const moveToE2e = () =>
      fs.renameSync(path.join(root, 'src/fine.test.ts'), path.join(root, 'src/fine.e2e.test.ts'));
    beforeEach(() => {
      write(
        'src/store.redis.test.ts',
        "import { it } from 'vitest';\nit('asks Redis', () => { throw new Error('no Redis'); });",
      );
    });

    it('passes the quick tier, and fails the test when it is named', () => {
      expect(run([], true).end).toEqual(['5 passed, 0 failed']);
      expect(run(['src/store'], false).end.at(-1)).toBe('0 passed, 1 failed');
    });

    it('leaves the test out, and says how to get the server', () => {
      moveToE2e();
      const { status, end } = run(['--e2e'], false);
      expect(end).toEqual([
        expect.stringMatching(/^Left out: the tests that need Redis at 127\.0\.0\.1:6379\. .*redis-server/),
        '5 passed, 0 failed',
      ]);
      expect(status).toBe(0);
    });

    it('fails in CI', () => {
      moveToE2e();
      expect(run(['--e2e'], true).end.at(-1)).toBe('5 passed, 1 failed');
    });
  });

  it('fails when the simulation is missing or ends without its summary', () => {
    fs.rmSync(path.join(root, 'simulations'), { recursive: true });
    expect(npmTest().end).toEqual([
      'simulations/main.ts is missing: no scenario ran.',
      '2 passed, 1 failed',
    ]);
    write('simulations/main.ts', "console.log('scenario a: fine'); process.exit(0);");
    expect(npmTest().end).toEqual([
      'The simulation ended early (0), without its last line.',
      '2 passed, 1 failed',
    ]);
  });
});

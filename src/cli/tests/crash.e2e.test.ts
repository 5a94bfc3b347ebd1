import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { fixtureConfigText, fixtureServiceUrl, startTimeoutMs, TestFolder } from '../testing/harness.ts';

let folder: TestFolder;
afterEach(() => folder.close());

describe('holdfast up with services that do not get ready', () => {
  it('names them with the last error of a crashed one, and stops waiting after 15 s', async () => {
    const service = (mode: string): string => `{ main, port: 0, env: { MODE: '${mode}' } }`;
    const services = `'echo-a': ${service('crash')}, 'echo-b': ${service('')}, 'echo-c': ${service('slow')}`;
    folder = new TestFolder(fixtureConfigText(services));
    const up = folder.start(['up']);

    // The 15 s begin once the CLI and the config are loaded, whereas the printed time includes that.
    await up.sees(/\| Starting /);
    const startedMs = performance.now();
    await up.sees(
      /3 of 5 are ready after (1[5-9]|[2-9]\d)(\.\d)? s\. See: npx holdfast logs echo-a-1 echo-c-1\n/,
    );
    expect(performance.now() - startedMs).toBeLessThan(20_000);

    await up.sees(/echo-a-1 exited with code 1\. It is started again until it works/);
    await expect
      .poll(async () => (await folder.row('echo-a-1')).problem)
      .toMatch(/^exited with code 1, \d+ times: Error: no disk for echo-a-1$/);
    expect((await folder.row('echo-b-1')).state).toBe('ready');

    expect(up.out.match(/\| .*Error: no disk for echo-a-1/g)).toHaveLength(1);

    const started = await folder.run('restart', 'echo-a');
    expect(started.code).toBe(1);
    expect(started.err).toMatch(
      /^echo-a-1 is backing-off: exited with code 1(, 2 times)?: Error: no disk for echo-a-1\.\n$/,
    );

    expect(up.out).toMatch(
      /echo-a-1 +(-|\d+) +\d+ +(backing-off|starting) +exited with code 1, \d+ times: Error: no/,
    );
    expect(up.out).toMatch(/echo-c-1 +\d+ +\d+ +starting\n/);
    const stopped = await folder.run('stop', 'echo-a');
    expect(stopped.out).toBe('echo-a-1 is stopped.\n');
    expect(await folder.row('echo-a-1')).toMatchObject({ state: 'stopped', pid: null, problem: null });
  });

  it('prints the suggested commands once the last service becomes ready', async () => {
    const service = "{ main: new URL('./needy.ts', import.meta.url), port: 0 }";
    folder = new TestFolder(fixtureConfigText(`'echo-a': ${service}`));
    folder.write('needy.ts', "await import('./needed.ts');");
    const up = folder.start(['up']);
    await up.sees(/echo-a-1 exited with code 1/);
    await folder.run('stop', 'echo-a');
    await up.sees(/2 of 3 are ready after /);
    folder.write('needed.ts', `await import('${fixtureServiceUrl}');`);
    await folder.run('start', 'echo-a');
    await up.sees(/All 3 are ready after .* Try:\n/);
    expect(up.out.match(/service +instance/g)).toHaveLength(1);
  });

  it('names slow services in one line, and prints the table once they are ready', async () => {
    const service = "{ main: new URL('./slow.ts', import.meta.url), port: 0 }";
    folder = new TestFolder(fixtureConfigText(`'echo-a': ${service}`));
    const wanted = Promise.withResolvers<void>();
    const gate = createServer((_, response) => void wanted.promise.then(() => response.end()));
    onTestFinished(() => void gate.close());
    await once(gate.listen(0, '127.0.0.1'), 'listening');
    const { port } = gate.address() as AddressInfo;
    folder.write(
      'slow.ts',
      `await fetch('http://127.0.0.1:${port}'); await import('${fixtureServiceUrl}');`,
    );
    const up = folder.start(['up']);
    // On a busy machine, other processes may be slow to start too.
    await up.sees(
      /\d of 3 are ready after .*\. Still starting: .*echo-a-1.*\. Wait, or see why: npx .*\n/,
      startTimeoutMs,
    );
    expect(up.out).not.toMatch(/service +instance/);
    wanted.resolve();
    await up.sees(
      /echo-a-1 .* ready\n[\s\S]*All 3 are ready after .* Try:\n[\s\S]*Ctrl-C stops/,
      startTimeoutMs,
    );
    expect(up.out.match(/service +instance/g)).toHaveLength(1);
  });
});

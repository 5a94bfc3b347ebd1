import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  fixtureConfigText,
  TestFolder,
  testWaitTimeoutMs,
  twoServicesConfig,
  untilExited,
} from '../testing/harness.ts';
import { readOsProcessDetails } from '../up/driver/processes.ts';

/** These tests share one running topology. Each must leave all processes ready. */
let folder: TestFolder;
beforeAll(async () => {
  folder = new TestFolder(fixtureConfigText(twoServicesConfig));
  await folder.up();
});
afterAll(() => folder.close());

const ready = (instance: string) =>
  expect.poll(async () => (await folder.row(instance)).state).toBe('ready');

describe('commands on a running topology', () => {
  it('ps shows a table', async () => {
    const { code, out } = await folder.run('ps');
    expect(code).toBe(0);
    expect(out).toMatch(
      /^service +instance +pid +port +state +restarts +since\nregistry +registry +\d+ +\d+ +ready/,
    );
  });

  it('ps --json gives every field', async () => {
    const [row] = await folder.rows();
    expect(row).toEqual({
      role: 'registry',
      service: 'registry',
      instance: 'registry',
      pid: expect.any(Number),
      port: expect.any(Number),
      zone: null,
      weight: null,
      state: 'ready',
      restarts: 0,
      since: expect.stringMatching(/^\d{4}-\d\d-\d\dT.*Z$/),
      problem: null,
    });
  });

  it('stop drains an instance and keeps it down until start', async () => {
    const { pid } = await folder.row('echo-a-1');
    expect(await folder.run('stop', 'echo-a-1')).toEqual({
      code: 0,
      out: 'echo-a-1 is stopped.\n',
      err: '',
    });
    await untilExited([pid ?? 0], 0);
    expect(await folder.row('echo-a-1')).toMatchObject({ state: 'stopped', pid: null, restarts: 0 });
    expect((await folder.run('stop', 'echo-a-1')).out).toBe('echo-a-1 is stopped already.\n');
    const started = await folder.run('start', 'echo-a');
    expect(started.out).toMatch(/^echo-a-1 runs \(pid \d+\)\.\necho-a-2 runs already \(pid \d+\)\.\n$/);
    expect(await folder.row('echo-a-1')).toMatchObject({ state: 'ready', restarts: 1 });
  });

  it('restart is rolling: one instance is always ready', async () => {
    const before = await folder.rows();
    let restarting = true;
    const restart = folder.run('restart', 'echo-a').finally(() => {
      restarting = false;
    });
    while (restarting) {
      const states = (await folder.rows())
        .filter(({ service }) => service === 'echo-a')
        .map(({ state }) => state);
      expect(states).toContain('ready');
    }
    expect((await restart).out).toMatch(
      /^echo-a-1 runs again \(pid \d+\)\.\necho-a-2 runs again \(pid \d+\)\.\n$/,
    );
    const after = await folder.rows();
    for (const { instance, pid } of before.filter(({ service }) => service === 'echo-a')) {
      expect(after.find((row) => row.instance === instance)?.pid).not.toBe(pid);
    }
  });

  it('restart waits until an instance is registered before it stops the next', async () => {
    const own = new TestFolder(
      fixtureConfigText("late: { main, port: 0, instances: 2, env: { MODE: 'late' } }"),
    );
    try {
      const up = await own.up(['--verbose']);
      await expect.poll(() => up.out.match(/INFO listed/g)).toHaveLength(2);
      const before = up.out.length;
      expect((await own.run('restart', 'late')).code).toBe(0);
      const told = up.out.slice(before).match(/late-\d .*?INFO (?:draining|listed)/g);
      expect(told?.map((line) => line.replace(/^(\S+) .*INFO/, '$1'))).toEqual([
        'late-1 draining',
        'late-1 listed',
        'late-2 draining',
        'late-2 listed',
      ]);
    } finally {
      await own.close();
    }
  });

  it('restart aborts the rollout when the first instance fails to register', async () => {
    const own = new TestFolder(
      fixtureConfigText("lost: { main, port: 0, instances: 2, env: { MODE: 'unlisted' } }"),
    );
    try {
      await own.up();
      const { code, err } = await own.run('restart', 'lost');
      expect(code).toBe(1);
      expect(err).toMatch(
        /^lost-1 runs again \(pid \d+\), but is not listed by the registry after 5 s: .*\n/,
      );
      expect(err).toContain('\nlost-2 is left alone, because of lost-1.\n');
      expect(await own.row('lost-2')).toMatchObject({ state: 'ready', restarts: 0 });
    } finally {
      await own.close();
    }
  });

  it('restart warns before and after the restart when the registry is paused', async () => {
    const own = new TestFolder(fixtureConfigText("lost: { main, port: 0, env: { MODE: 'unlisted' } }"));
    try {
      await own.up();
      await own.run('pause', 'registry');
      const { code, err } = await own.run('restart', 'lost');
      const cause = 'the registry is paused. Undo it with: npx holdfast resume registry';
      const [nobody, before, after] = err.split('\n');
      expect(code).toBe(1);
      expect(nobody).toBe('lost has one instance: callers find no instance until it is back.');
      expect(before).toBe(`What starts now is not listed and finds no instance yet: ${cause}`);
      expect(after).toMatch(/^lost-1 runs again .*, but is not listed by the registry after 5 s, because /);
      expect(after).toMatch(new RegExp(`, because ${cause}$`));
    } finally {
      await own.close();
    }
  });

  it('restart replaces the process, and warns when it is the only instance', async () => {
    const before = await folder.row('echo-b-1');
    const { code, out, err } = await folder.run('restart', 'echo-b');
    const after = await folder.row('echo-b-1');
    expect([code, out]).toEqual([0, `echo-b-1 runs again (pid ${after.pid}).\n`]);
    expect(err).toBe('echo-b has one instance: callers find no instance until it is back.\n');
    expect(after).toMatchObject({ state: 'ready', restarts: before.restarts + 1 });
    expect(after.pid).not.toBe(before.pid);
  });

  it('kill ends an instance, which is deregistered immediately and restarted', async () => {
    const { pid, restarts } = await folder.row('echo-a-2');
    const { code, out } = await folder.run('kill', 'echo-a-2');
    expect([code, out]).toEqual([0, `echo-a-2 was killed (pid ${pid}) and is started again.\n`]);
    await ready('echo-a-2');
    const after = await folder.row('echo-a-2');
    expect(after).toMatchObject({ state: 'ready', restarts: restarts + 1, problem: null });
    const notice = `/v1/services/echo-a/instances/echo-a-2?incarnation=echo-a-2-${pid}`;
    await expect
      .poll(() => readFileSync(join(folder.data, 'logs', 'registry.log'), 'utf8'))
      .toContain(notice);
    const { out: told } = await folder.run('logs', 'holdfast');
    expect(told).toContain('holdfast | echo-a-2 was killed by SIGKILL. It starts again in 50 ms.\n');
    expect(told).toContain(`holdfast | echo-a-2 is ready again (pid ${after.pid}), `);
  });

  it('pause suspends a process and resume continues it', async () => {
    const { pid } = await folder.row('echo-b-1');
    const { code, out } = await folder.run('pause', 'echo-b-1');
    expect([code, out]).toEqual([
      0,
      `echo-b-1 is paused (pid ${pid}). Undo it with: npx holdfast resume echo-b-1\n`,
    ]);
    await expect.poll(() => readOsProcessDetails(pid ?? 0)?.state).toBe('T');
    expect((await folder.row('echo-b-1')).state).toBe('paused');
    expect((await folder.run('pause', 'echo-b-1')).out).toBe(`echo-b-1 is paused already (pid ${pid}).\n`);
    expect((await folder.run('start', 'echo-b-1')).err).toMatch(/is paused .*holdfast resume echo-b-1/);
    expect((await folder.run('resume', 'echo-b')).out).toBe(`echo-b-1 goes on (pid ${pid}).\n`);
    expect(await folder.run('resume', 'echo-b')).toMatchObject({
      code: 1,
      err: 'echo-b-1 is not paused.\n',
    });
    expect(await folder.row('echo-b-1')).toMatchObject({ state: 'ready', pid });
  });

  it('calls explain reports an unresponsive process instead of assuming no calls', async () => {
    const explain = (...more: string[]) => folder.run('calls', 'explain', 'echo-a', ...more);
    expect(await explain()).toEqual({ code: 1, out: '', err: 'No running process calls echo-a.\n' });
    await folder.run('pause', 'echo-b');
    const sentence = 'Cannot determine whether anything calls echo-a: 1 process does not respond.\n';
    const [asText, asJson] = await Promise.all([explain(), explain('--json')]);
    expect(asText).toEqual({
      code: 1,
      out: '',
      err: `echo-b-1 is paused: it cannot report its upstreams.\n${sentence}`,
    });
    expect(asJson).toMatchObject({ code: 1, out: '[]\n', err: expect.stringContaining(sentence) });
    expect((await folder.run('calls', 'explain', 'eco-a')).err).toMatch(
      /Cannot determine .* eco-a: .*\nThere is no service eco-a here\. Did you mean echo-a\?\n$/,
    );
    await folder.run('resume', 'echo-b');
  });

  it('calls explain accepts an instance name, and lists services for an unknown name', async () => {
    expect(await folder.run('calls', 'explain', 'echo-a-1')).toEqual({
      code: 1,
      out: '',
      err:
        'echo-a-1 is an instance of echo-a, and that is explained.\n' +
        'No running process calls echo-a.\n',
    });
    expect(await folder.run('calls', 'explain', 'zebra')).toEqual({
      code: 2,
      out: '',
      err: 'There is no service zebra, and no caller. There are: registry, echo-a, echo-b, gateway.\n',
    });
    expect((await folder.run('calls', 'explain', 'eco-a')).err).toMatch(/Did you mean echo-a\?\n$/);
    const asJson = await folder.run('calls', 'explain', 'zebra', '--json');
    expect(asJson).toMatchObject({ code: 2, out: '[]\n', err: expect.stringMatching(/no service zebra/) });
  });

  it('calls explain recognises a registered service that up did not start', async () => {
    expect(await folder.run('calls', 'explain', 'by-hand')).toEqual({
      code: 1,
      out: '',
      err: 'by-hand is registered at 127.0.0.1:8085, but no process that holdfast up runs calls it.\n',
    });
  });

  it('a paused instance can be stopped and started', async () => {
    await folder.run('pause', 'echo-b');
    expect(await folder.run('stop', 'echo-b')).toMatchObject({ code: 0, out: 'echo-b-1 is stopped.\n' });
    expect(await folder.run('kill', 'echo-b')).toMatchObject({ code: 1, err: 'echo-b-1 does not run.\n' });
    expect(await folder.run('start', 'echo-b')).toMatchObject({ code: 0 });
  });

  it('an instance that exits unexpectedly is restarted', async () => {
    const { pid } = await folder.row('echo-b-1');
    process.kill(pid ?? 0, 'SIGTERM');
    await untilExited([pid ?? 0], testWaitTimeoutMs);
    await ready('echo-b-1');
    expect((await folder.row('echo-b-1')).pid).not.toBe(pid);
  });

  it('an unknown name exits with code 2 and suggests the closest match', async () => {
    expect(await folder.run('stop', 'echo-b', 'ech-a')).toEqual({
      code: 2,
      out: '',
      err: 'There is no service or instance ech-a. Did you mean echo-a?\n',
    });
    expect((await folder.row('echo-b-1')).state).toBe('ready');
    expect(await folder.run('kill', 'zebra')).toMatchObject({
      err:
        'There is no service or instance zebra. ' +
        'There are: registry, echo-a, echo-a-1, echo-a-2, echo-b, echo-b-1, gateway.\n',
    });
  });

  it('logs merges instances in time order, and filters by name and line count', async () => {
    const all = await folder.run('logs');
    expect(all.out).toMatch(/registry \| INFO listening.*\n[\s\S]*echo-a-1 \| INFO listening/);
    const some = await folder.run('logs', 'echo-a', '-n', '2');
    expect(some.out).toMatch(/^(echo-a-[12] \| INFO .*\n){2}$/);
    expect(await folder.run('logs', 'echo-q')).toMatchObject({
      code: 2,
      err: 'There is no log of echo-q. Did you mean echo-a?\n',
    });
    expect(await folder.run('logs', '-n', 'x')).toMatchObject({ code: 2 });
  });

  it('logs -f follows a log across a rotation', async () => {
    const file = join(folder.data, 'logs', 'other.log');
    const line = (text: string): string => `${new Date().toISOString()} ${text}\n`;
    writeFileSync(file, line('first'));
    const logs = folder.start(['logs', '-f', 'other', '-n', '1']);
    await logs.sees(/other +\| first\n/);
    appendFileSync(file, line('second'));
    await logs.sees(/second\n/);
    appendFileSync(file, line('third'));
    renameSync(file, `${file}.1`);
    writeFileSync(file, line('fourth'));
    await logs.sees(/third\n.*fourth\n/);
    logs.child.kill('SIGINT');
    expect((await logs.exit).signal).toBe('SIGINT');
    expect(logs.out.match(/first/g)).toHaveLength(1);
  });

  it('the control server requires the cluster key and rejects invalid requests', async () => {
    const { port } = JSON.parse(readFileSync(join(folder.data, 'up.json'), 'utf8')) as { port: number };
    const url = `http://127.0.0.1:${port}/v1/processes`;
    expect((await fetch(url)).status).toBe(401);
    expect((await fetch(url, { headers: { 'x-holdfast-key': 'wrong' } })).status).toBe(401);
    const key = readFileSync(join(folder.data, 'cluster.key'), 'utf8').trim();
    const headers = { 'x-holdfast-key': key };
    expect((await fetch(url, { headers })).status).toBe(200);
    expect((await fetch(url, { headers, method: 'PUT' })).status).toBe(404);
    const act = `http://127.0.0.1:${port}/v1/act`;
    for (const body of [
      '',
      '{',
      '{"action":"explode","names":[]}',
      '{"action":"stop","names":[1]}',
      'null',
    ]) {
      expect((await fetch(act, { headers, method: 'POST', body })).status, body).toBe(400);
    }
  });

  it("a system's command receives its arguments and context, and sets the exit code", async () => {
    const { code, out } = await folder.run('pair', 'show', 'one', '--two', '-x');
    const { port } = await folder.row('echo-a-1');
    expect(code).toBe(3);
    expect(JSON.parse(out)).toMatchObject({
      args: ['one', '--two', '-x'],
      echo: `http://127.0.0.1:${port}`,
      running: true,
      registries: [`http://127.0.0.1:${(await folder.row('registry')).port}`],
      clusterKey: readFileSync(join(folder.data, 'cluster.key'), 'utf8').trim(),
    });
  });
});

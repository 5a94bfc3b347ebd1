import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { TestProcess } from '../../../foundation/host/testing/index.ts';
import { repeatedInterruptMs } from '../../../foundation/std/index.ts';
import { RawConnection } from '../testing/raw-connection.ts';

const service = new URL('../index.ts', import.meta.url).href;
const std = new URL('../../../foundation/std/index.ts', import.meta.url).href;
const host = new URL('../../../foundation/host/node/index.ts', import.meta.url).href;

/** A main.ts whose service has a slow route and every kind of bug. */
const main = `
  import { defineService, runService } from ${JSON.stringify(service)};
  import { assert } from ${JSON.stringify(std)};
  import { nodeHost } from ${JSON.stringify(host)};
  const released = new Promise((resolve) => process.once('SIGUSR2', resolve));
  const subject = defineService({
    name: 'subject',
    label: 'S',
    http(app, { log }) {
      app.addHook('onRequest', async (request) => log.info('reached', { path: request.url }));
      app.get('/slow', () => released.then(() => ({ done: true })));
      app.get('/stuck', () => new Promise(() => {}));
      app.get('/stuck-then-stalled', () => new Promise(() => {
        const stall = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
        process.once('disconnect', () => setTimeout(stall, 850));
      }));
      app.get('/assert', () => assert(false, 'never'));
      app.get('/throw', () => { setImmediate(() => { throw new Error('thrown late'); }); return {}; });
      app.get('/reject', () => { Promise.reject(new Error('rejected')); return {}; });
    },
  });
  await runService(subject, { host: nodeHost({ faultsAllowed: false }), port: 0 });
`;

class Running extends TestProcess {
  constructor(env: Record<string, string>, options: { readonly hasChannel?: boolean } = {}) {
    super(['--input-type=module', '-e', main], {
      env: { HOLDFAST_REGISTRY: 'none', CLUSTER_KEY: 'k', ...env },
      ipc: options.hasChannel === true,
    });
  }

  async port(): Promise<number> {
    await expect.poll(() => this.output).toMatch(/listening port=\d+/);
    return Number(/listening port=(\d+)/.exec(this.output)?.[1]);
  }

  /** Sends a request, and returns its connection once it has reached the handler. */
  async ask(path: string): Promise<RawConnection> {
    const connection = (await RawConnection.open(await this.port())).send('GET', path);
    await expect.poll(() => this.output).toMatch(`reached path=${path}`);
    return connection;
  }

  /** Lets `/slow` respond. */
  release(): void {
    this.child.kill('SIGUSR2');
  }

  /** Resolves to the exit code, or to the name of the signal that ended the process. */
  async exited(): Promise<number | string> {
    const { code, signal } = await this.exit;
    return code ?? (signal as string);
  }
}

const all: Running[] = [];

function run(...args: ConstructorParameters<typeof Running>): Running {
  const running = new Running(...args);
  all.push(running);
  return running;
}

afterEach(() => {
  for (const { child } of all.splice(0)) child.kill('SIGKILL');
});

describe('signals', () => {
  it.each(['SIGTERM', 'SIGINT', 'SIGHUP'] as const)(
    '%s finishes requests in flight and exits with 0',
    async (signal) => {
      const subject = run({});
      const connection = await subject.ask('/slow');
      subject.child.kill(signal);
      await expect.poll(() => subject.output).toMatch(/draining/);
      subject.release();
      expect(await connection.answer()).toMatchObject({ status: 200, body: '{"done":true}' });
      expect(await subject.exited()).toBe(0);
      expect(subject.output).toMatch(/draining under_way=1\n.*stopped\n$/);
    },
  );

  it('Ctrl-C during a drain exits with 1 at once', async () => {
    const subject = run({});
    await subject.ask('/stuck');
    subject.child.kill('SIGTERM');
    await expect.poll(() => subject.output).toMatch(/draining/);
    await setTimeout(2 * repeatedInterruptMs({}));
    subject.child.kill('SIGINT');
    expect(await subject.exited()).toBe(1);
    expect(subject.output).not.toMatch(/cut off|stopped/);
  });
});

describe('bugs', () => {
  it.each([
    ['/assert', /FATAL service=S error="Broken invariant: never" stack="AssertionFailure: /, 500],
    ['/throw', /FATAL service=S error="thrown late" stack="Error: thrown late\\n/, 200],
    ['/reject', /FATAL service=S error="rejected" stack="Error: rejected\\n/, 200],
  ])('%s logs FATAL with the stack and exits with 1', async (path, line, status) => {
    const subject = run({});
    const connection = await RawConnection.open(await subject.port());
    connection.send('GET', path);
    if (path === '/assert') expect((await connection.answer()).status).toBe(status);
    expect(await subject.exited()).toBe(1);
    expect(subject.output).toMatch(line);
  });

  it('a failed assertion ends the process even if its response is never read', async () => {
    const subject = run({});
    const connection = await RawConnection.open(await subject.port());
    connection.socket.pause();
    connection.send('GET', '/assert');
    expect(await subject.exited()).toBe(1);
  });
});

describe('a failed start', () => {
  it('logs one clear line and exits with 1 when the port is in use', async () => {
    const other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    const subject = run({ PORT: String(port) });
    expect(await subject.exited()).toBe(1);
    expect(subject.output).toMatch(
      new RegExp(
        `^\\S+ \\S+ ERROR service=S error="Port ${port} is already in use: another process .*"\\n$`,
      ),
    );
    other.close();
  });

  it('reports an invalid variable in the configured log format', async () => {
    const subject = run({ PORT: 'many', LOG_FORMAT: 'json' });
    expect(await subject.exited()).toBe(1);
    expect(JSON.parse(subject.output)).toMatchObject({
      level: 'ERROR',
      service: 'S',
      error: 'PORT must be a whole number from 0 to 65535, not "many".',
    });
  });

  it('a failed start is reported even when LOG_LEVEL is silent', async () => {
    const subject = run({ CLUSTER_KEY: 'k'.repeat(32), HOST: '192.0.2.1', LOG_LEVEL: 'silent' });
    expect(await subject.exited()).toBe(1);
    expect(subject.output).toMatch(/^192\.0\.2\.1 is not an address of this machine/);
  });

  it('explains that HOST is not an address of this machine', async () => {
    const subject = run({ CLUSTER_KEY: 'k'.repeat(32), HOST: '192.0.2.1' });
    expect(await subject.exited()).toBe(1);
    expect(subject.output).toMatch(/192\.0\.2\.1 is not an address of this machine: set HOST/);
  });
});

describe('a service with an IPC channel to its parent', () => {
  it('sends its states, port and incarnation to the parent', async () => {
    const subject = run({}, { hasChannel: true });
    const port = await subject.port();
    subject.child.kill('SIGTERM');
    expect(await subject.exited()).toBe(0);
    expect(subject.messages).toEqual([
      { type: 'state', state: 'starting', port: 0 },
      { type: 'state', state: 'ready', port, incarnation: expect.any(String) },
      { type: 'state', state: 'draining', port, incarnation: expect.any(String), drainWaitMaxMs: 10_000 },
    ]);
  });

  it('exits promptly when the parent is gone, even with a stuck request', async () => {
    const subject = run({}, { hasChannel: true });
    await subject.ask('/stuck');
    const startedAtMs = performance.now();
    subject.child.disconnect();
    expect(await subject.exited()).toBe(0);
    // The next `holdfast up` relies on orphaned processes exiting within two seconds.
    expect(performance.now() - startedAtMs).toBeLessThan(2_000);
    expect(subject.output).toMatch(/cut off under_way=1/);
  });

  it('still exits with 0 when the parent is gone and the process stalls as its drain ends', async () => {
    const subject = run({}, { hasChannel: true });
    await subject.ask('/stuck-then-stalled');
    subject.child.disconnect();
    expect(await subject.exited()).toBe(0);
    expect(subject.output).toMatch(/stopped\n$/);
  });

  it('exits when the parent is gone during start-up', async () => {
    const subject = run({}, { hasChannel: true });
    await expect.poll(() => subject.messages.length).toBeGreaterThan(0);
    subject.child.disconnect();
    expect(await subject.exited()).toBe(0);
  });

  it('drains once for SIGINT followed by SIGTERM, but exits at once on a repeated signal', async () => {
    const subject = run({}, { hasChannel: true });
    const connection = await subject.ask('/slow');
    subject.child.kill('SIGINT');
    await expect.poll(() => subject.output).toMatch(/draining/);
    subject.child.kill('SIGTERM');
    subject.release();
    expect((await connection.answer()).status).toBe(200);
    expect(await subject.exited()).toBe(0);
    const other = run({}, { hasChannel: true });
    await other.ask('/stuck');
    other.child.kill('SIGINT');
    await expect.poll(() => other.output).toMatch(/draining/);
    await setTimeout(2 * repeatedInterruptMs({}));
    other.child.kill('SIGINT');
    expect(await other.exited()).toBe(1);
  });
});

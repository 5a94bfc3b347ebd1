import { expect, it } from 'vitest';
import { after } from '../../../foundation/host/index.ts';
import { steadyHost } from '../../../foundation/host/testing/index.ts';
import type { ServiceDefinition } from '../define.ts';
import { isPortRefused } from '../testing/raw-connection.ts';
import { startUnderTest } from '../testing/service-under-test.ts';
import type { StartOptions } from './running.ts';

/** Starts a service whose `/slow` resolves `reached` and then waits for `release`. */
async function startSlow(options: Partial<StartOptions> = {}) {
  const release = Promise.withResolvers<void>();
  const reached = Promise.withResolvers<void>();
  const http: ServiceDefinition['http'] = (app) => {
    app.get('/slow', async () => {
      reached.resolve();
      await release.promise;
      return { done: true };
    });
  };
  return { ...(await startUnderTest({ http }, options)), release, reached };
}

it('a drain closes idle connections and refuses new ones', async () => {
  const { service, connect } = await startSlow();
  const used = await connect();
  const silent = await connect();
  await used.send('GET', '/health').answer();
  await service.drain();
  await Promise.all([used.ended(), silent.ended()]);
  expect(await isPortRefused(service.port)).toBe(true);
  expect(service.state).toBe('draining');
});

it('accepts new connections during HOLDFAST_DRAIN_DELAY_MS, without a registry', async () => {
  const env = { HOLDFAST_REGISTRY: 'none', HOLDFAST_DRAIN_DELAY_MS: '1000' };
  const host = steadyHost();
  const { service, connect, release } = await startSlow({ env, host });
  release.resolve();
  const drained = service.drain();
  // Without the delay the port would be closed by now.
  await after(host.clock, 200);
  expect(await (await connect()).send('GET', '/slow').answer()).toMatchObject({ status: 200 });
  expect(await (await connect()).send('GET', '/ready').answer()).toMatchObject({ status: 503 });
  await drained;
  expect(await isPortRefused(service.port)).toBe(true);
});

it('a drain finishes a request in flight and responds with Connection: close', async () => {
  const { service, connect, release, reached, logged } = await startSlow();
  const connection = (await connect()).send('GET', '/slow');
  await reached.promise;
  const drained = service.drain();
  await expect.poll(() => isPortRefused(service.port)).toBe(true);
  release.resolve();
  const answer = await connection.answer();
  expect(answer).toMatchObject({ status: 200, body: '{"done":true}', headers: { connection: 'close' } });
  await connection.ended();
  await drained;
  expect(logged.join('')).toMatch(/draining under_way=1\n.*stopped\n$/);
});

it('a drain aborts requests that outlast drainTimeoutMs', async () => {
  const host = steadyHost();
  const { service, connect, reached, logged } = await startSlow({ host, limits: { drainTimeoutMs: 100 } });
  const connection = (await connect()).send('GET', '/slow');
  await reached.promise;
  const startedAtMs = host.clock.nowMs();
  await service.drain();
  expect(host.clock.nowMs() - startedAtMs).toBeLessThan(1_500);
  await connection.ended();
  expect(connection.unread).toBe('');
  expect(logged.join('')).toMatch(/WARN service=S cut off under_way=1\n/);
});

it('a drain with an explicit timeout does not wait for drainTimeoutMs', async () => {
  const { service, connect, reached, logged } = await startSlow({ limits: { drainTimeoutMs: 3_600_000 } });
  (await connect()).send('GET', '/slow');
  await reached.promise;
  await service.drain(200);
  expect(logged.join('')).toMatch(/cut off under_way=1\n/);
});

it('concurrent calls to drain share one shutdown', async () => {
  const { service, logged } = await startSlow();
  await Promise.all([service.drain(), service.drain()]);
  expect(logged.join('').match(/stopped/g)).toHaveLength(1);
});

it("a drain runs the service's onClose hooks after the last response", async () => {
  const order: string[] = [];
  const release = Promise.withResolvers<void>();
  const { service, connect } = await startUnderTest({
    http(app) {
      app.addHook('onClose', async () => void order.push('closed'));
      app.get('/slow', async () => {
        order.push('asked');
        await release.promise;
        order.push('answered');
        return {};
      });
    },
  });
  const connection = (await connect()).send('GET', '/slow');
  await expect.poll(() => order).toEqual(['asked']);
  const drained = service.drain();
  release.resolve();
  await connection.answer();
  await drained;
  expect(order).toEqual(['asked', 'answered', 'closed']);
});

it('a drain logs a failing onClose hook and still completes', async () => {
  const { service, logged } = await startUnderTest({
    http(app) {
      app.addHook('onClose', async () => {
        throw new Error('disk gone');
      });
    },
  });
  await service.drain();
  expect(logged.join('')).toMatch(/ERROR .*did not close cleanly: disk gone/);
  expect(logged.at(-1)).toMatch(/stopped/);
});

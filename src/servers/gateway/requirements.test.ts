import { expect, it } from 'vitest';
import { defineService, startService } from '../../application/service/index.ts';
import { after } from '../../foundation/host/index.ts';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { createLogger } from '../../foundation/telemetry/index.ts';
import { currentContext } from '../../network/calls/index.ts';
import { registryService } from '../registry/service.ts';
import { fixedConfigSource } from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream, startRegistryWithInstances } from './testing/stage.ts';

/** Tests what the barbershop requires of the gateway, on a clock that a busy machine does not disturb. */

const steady = steadyHost();
let skippedMs = 0;
const clock = {
  nowMs: () => steady.clock.nowMs() + skippedMs,
  wallMs: () => steady.clock.wallMs(),
  setTimer: (delayMs, fire) => steady.clock.setTimer(delayMs, fire),
};
const host = { ...steady, clock };

async function start(definition, registry, options = {}) {
  const env = { HOLDFAST_REGISTRY: registry, LOG_LEVEL: 'silent', ...options.env };
  const service = await startService(definition, { host, ...options, env });
  addCleanup(() => service.drain(0));
  return service;
}

async function startGateway(registry, { policy = {}, route, variables }) {
  const lines = [];
  const log = createLogger({ format: 'text', level: 'info', write: (line) => lines.push(line) });
  const config = { routes: [{ prefix: '/up', service: 'up', ...route }], services: { up: policy } };
  const gateway = await start(gatewayService(fixedConfigSource(config, variables)), registry, { log });

  async function ask(method = 'GET', path = '/') {
    const response = await fetch(`${gateway.address}/up${path}`, { method });
    return `${response.status} ${await response.text()}`;
  }
  return { ask, logged: () => lines.join('\n') };
}

async function startBefore(handlers, policy, variables) {
  const ports = [];
  for (const handler of handlers) ports.push((await startHttpUpstream(handler)).port);
  return {
    ports,
    ...(await startGateway(await startRegistryWithInstances('up', ports), { policy, variables })),
  };
}

const named = (name) => (_, response) => response.end(name);

it('sends requests to the instances in turn', async () => {
  const { ask } = await startBefore([named('a'), named('b'), named('c')]);

  const responses = [];
  for (let count = 0; count < 12; count++) responses.push(await ask());

  const round = responses.slice(0, 3);
  expect(round.toSorted()).toEqual(['200 a', '200 b', '200 c']);
  expect(responses).toEqual([...round, ...round, ...round, ...round]);
});

it('retries a GET that timed out on another instance, but not a POST or a PATCH', async () => {
  const heard = [];
  const attempts = [];
  const silent = (name) => (request) => {
    heard.push(`${request.method} ${name}`);
    attempts.push(request.headers['x-holdfast-attempt']);
  };
  const { ask, logged } = await startBefore([silent('a'), silent('b')], { attemptTimeoutMs: 100 });

  for (const method of ['POST', 'PATCH', 'GET']) expect(await ask(method)).toMatch(/^504/);

  expect(heard.toSorted()).toEqual([
    'GET a',
    'GET b',
    expect.stringContaining('PATCH'),
    expect.stringContaining('POST'),
  ]);
  // The header keeps the next hop from retrying the retry.
  expect(attempts).toEqual([undefined, undefined, undefined, '2']);
  expect(logged()).toContain('Attempt 1');
});

it("retries a write that timed out if its service's policy calls it idempotent", async () => {
  let attemptCount = 0;
  function silentOnce(_, response) {
    if (++attemptCount > 1) response.end('done');
  }
  const policy = { attemptTimeoutMs: 100, idempotent: ['PUT /*'] };
  const { ask } = await startBefore([silentOnce, silentOnce], policy);

  expect(await ask('PUT')).toBe('200 done');
});

it('is too busy only when every instance is at its task limit', async () => {
  const held = [];
  const hold = (_, response) => held.push(response);
  const policy = { inFlightMax: 1, queueLengthMax: 0, attemptTimeoutMs: 60_000 };
  const { ask } = await startBefore([hold, hold], policy);
  const admitted = [ask(), ask()];
  await expect.poll(() => held.length).toBe(2);

  expect(await ask()).toMatch(/^503 .*too busy/);

  for (const response of held) response.end('done');
  expect(await Promise.all(admitted)).toEqual(['200 done', '200 done']);
});

it('logs an alert when the load on an instance exceeds its threshold', async () => {
  const { ask, logged } = await startBefore([named('a')], { loadAlertPerS: 2 });
  await ask();
  await ask();
  expect(logged()).not.toContain('ALERT');

  await Promise.all([ask(), ask(), ask(), ask(), ask()]);

  expect(logged()).toContain('ALERT: Load on up');
});

it.each([
  ['several failures', {}, false],
  ['one failure with TRIP_AFTER_FAILURES=1', { TRIP_AFTER_FAILURES: '1' }, true],
])(
  'ejects an instance after %s, and lets it back once it has recovered',
  async (_, variables, isAtOnce) => {
    let status = 500;
    let askedCount = 0;
    const moody = (_, response) => {
      askedCount++;
      response.writeHead(status).end('a');
    };
    const { ask, logged, ports } = await startBefore([moody, named('b')], {}, variables);
    const loggedAfterRequest = () => ask().then(logged);

    await expect.poll(loggedAfterRequest, { interval: 1 }).toContain('Tripped the circuit for up');
    const failureCount = askedCount;
    expect(logged()).toContain(`Tripped the circuit for up at 127.0.0.1:${ports[0]}`);
    expect(failureCount === 1).toBe(isAtOnce);
    expect([await ask('POST'), await ask('POST'), askedCount]).toEqual(['200 b', '200 b', failureCount]);

    status = 200;
    skippedMs += 10_000;
    await expect.poll(() => ask(), { interval: 1 }).toBe('200 a');
  },
);

async function startRegistered(http, route) {
  const registry = (await start(registryService({ warmingMs: 0 }), 'none')).address;
  const definition = defineService({ name: 'up', http });
  const startInstance = (name) => start(definition, registry, { env: { HOLDFAST_INSTANCE: name } });
  const instances = [await startInstance('up-1'), await startInstance('up-2')];
  const gateway = await startGateway(registry, { route });
  await expect.poll(() => gateway.ask('GET', '/health')).toMatch(/^200/);
  return { registry, instances, ...gateway };
}

it('passes the deadline of the route on to the service', async () => {
  const leftMs = () => String(Math.floor(currentContext().deadlineMs - clock.nowMs()));
  const { ask } = await startRegistered((app) => app.get('/', leftMs), { timeoutMs: 5_000 });

  const [, text] = (await ask()).split(' ');

  expect(Number(text)).toBeLessThanOrEqual(5_000);
});

it('loses no request to an instance that drains', async () => {
  const reached = Promise.withResolvers();
  const release = Promise.withResolvers();
  function http(app, { env }) {
    app.post('/', () => env.instance);
    app.post('/slow', () => {
      reached.resolve(env.instance);
      return release.promise;
    });
  }
  const { ask, instances, registry } = await startRegistered(http, { attemptTimeoutMs: 60_000 });
  const slow = ask('POST', '/slow');
  const name = await reached.promise;
  const leaving = instances.find(({ instance }) => instance === name);

  const drained = leaving.drain();
  await expect.poll(async () => (await fetch(`${registry}/v1/services/up`)).text()).toContain('draining');
  const isClosed = async () => {
    expect(await ask('POST')).toMatch(/^200/);
    return fetch(`${leaving.address}/health`).then(
      () => false,
      () => true,
    );
  };
  while (!(await isClosed())) await after(clock, 20);
  release.resolve('done');

  expect(await slow).toBe('200 done');
  await drained;
});

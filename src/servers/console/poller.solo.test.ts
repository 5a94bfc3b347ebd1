import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import type { ProcessList } from '../../operations/control/index.ts';
import { limits } from './limits.ts';
import { SupervisorBackend } from './platform.ts';
import { InstancePoller } from './poller.ts';
import type { ConsoleTables } from './wire.ts';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

/** Starts a server with the same response for every path. Resolves to its port. */
async function startAnswering(text: () => string): Promise<number> {
  const server = createServer((_, response) => response.end(text())).listen(0, '127.0.0.1');
  servers.push(server);
  await new Promise((resolve) => server.once('listening', resolve));
  return (server.address() as AddressInfo).port;
}

it.each([
  ['its page', '<!doctype html>'],
  ['JSON of its own', '{"hello":"world"}'],
  ['metrics of its own', 'http_requests_total 17'],
])('shows only the state of a third-party program that always returns %s', async (_, text) => {
  const port = await startAnswering(() => text);
  const list: ProcessList = {
    ...{ id: '', pid: 1, startedAt: '', config: '', draining: false, console: null, events: [] },
    processes: [
      {
        ...{ role: 'service', service: 'shop', instance: 'shop-1', pid: 1, port, state: 'ready' },
        ...{ restarts: 0, zone: null, weight: null, since: new Date().toISOString(), problem: null },
      },
    ],
  };
  const control = { port: await startAnswering(() => JSON.stringify(list)), key: '' };
  // Rates need two scrapes.
  const heardTwice = Promise.withResolvers<void>();
  let heard = 0;
  let first: ConsoleTables | undefined;
  const poller: InstancePoller = new InstancePoller({
    platform: new SupervisorBackend(control),
    clock: nodeHost({ faultsAllowed: false }).clock,
    clusterKey: undefined,
    changed: () => {
      first ??= poller.tables;
      if (poller.tables.instances['shop-1']?.isSilent === false && ++heard === 2) heardTwice.resolve();
    },
    platformThere: () => {},
  });
  poller.start();
  await heardTwice.promise;
  poller.close();
  expect(first?.instances['shop-1']?.isSilent).toBe(false);
  expect(poller.tables.instances['shop-1']).toMatchObject({ state: 'ready', traffic: null });
  // The service has no metrics, so its request rate could only be estimated from its callers, and it has
  // none.
  expect(poller.tables.services.shop?.perS).toBeNull();
});

it('scrapes rarely while it is not watched, and at once when it is', async () => {
  let scrapes = 0;
  const port = await startAnswering(() => `requests_total ${++scrapes}`);
  let row = {
    role: 'service',
    service: 'shop',
    instance: 'shop-1',
    pid: 1,
    port,
    state: 'ready',
    since: '',
  };
  const timers = [];
  let nowMs = 0;
  const setTimer = (_ms, fire) => ({ id: timers.push(fire), cancel() {} });
  const poller = new InstancePoller({
    platform: { processes: async () => ({ processes: [row], events: [] }) },
    clock: { nowMs: () => nowMs, wallMs: () => nowMs, setTimer },
    changed() {},
    platformThere() {},
  });
  poller.start();
  await expect.poll(() => poller.tables.instances['shop-1']).toBeDefined();
  const perRound = scrapes;

  nowMs = limits.attentionMs + 1;
  for (const fire of timers.splice(0)) fire();
  await expect.poll(() => timers.length).toBe(2);
  expect([scrapes, poller.polledAtMs]).toEqual([perRound, 0]);

  // A page makes several requests at once, and the later ones must also wait for current tables.
  row = { ...row, pid: 2 };
  void poller.attend();
  await poller.attend();
  poller.close();
  expect(poller.processesOf('shop')).toEqual([row]);
  expect([scrapes, poller.polledAtMs]).toEqual([2 * perRound, nowMs]);
});

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { startControlServer } from './control-server.ts';
import { DrillCoordinator } from './drills.ts';
import { ProcessFleet } from './fleet.ts';
import { FaultInjector } from './injector.ts';

const list = {
  ...{ id: 'x', pid: 1, startedAt: '', config: '', draining: false, console: null },
  ...{ processes: [], events: [] },
};
const fleet = new ProcessFleet([], {} as never);
const injector = new FaultInjector('key');
let started: Awaited<ReturnType<typeof startControlServer>>;
let sockets: Socket[];
beforeEach(async () => {
  sockets = [];
  started = await startControlServer('key', {
    list: () => list,
    act: async () => ({ results: [] }),
    down: async () => ({ stopped: 0, tookMs: 0 }),
    drills: new DrillCoordinator({ fleet, injector, refusal: undefined, say: () => {} }),
    systems: () => ({ systems: [], refusal: null }),
    startDrill: async () => ({}),
  });
});
afterEach(() => {
  for (const socket of sockets) socket.destroy();
  started.server.close();
});

async function openIdleConnection(): Promise<Socket> {
  const socket = connect(started.port, '127.0.0.1');
  sockets.push(socket);
  socket.on('error', () => {});
  await once(socket, 'connect');
  return socket;
}

const ask = (): Promise<Response> =>
  fetch(`http://127.0.0.1:${started.port}/v1/processes`, {
    headers: { 'x-holdfast-key': 'key' },
  });

describe('the control server', () => {
  it('serves an authenticated request despite a flood of unauthenticated connections', async () => {
    for (let count = 0; count < limits.controlUnauthenticatedMax; count++) await openIdleConnection();
    for (let count = 0; count < 3; count++) expect(await (await ask()).json()).toEqual(list);
    for (let count = 0; count < limits.controlConnectionsMax; count++) await openIdleConnection();
    expect((await ask()).status).toBe(200);
    const open = await new Promise((resolve) =>
      started.server.getConnections((_, count) => resolve(count)),
    );
    expect(open).toBeLessThanOrEqual(limits.controlUnauthenticatedMax);
  });

  it('closes a silent connection after the request timeout', async () => {
    const openedMs = performance.now();
    const socket = await openIdleConnection();
    socket.resume();
    // With Node's default timeout or check interval, the connection would outlast the test.
    await once(socket, 'close');
    expect(performance.now() - openedMs).toBeGreaterThanOrEqual(limits.controlTimeoutMs);
    expect(started.server.headersTimeout).toBe(limits.controlTimeoutMs);
  });
});

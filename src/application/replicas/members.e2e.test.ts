import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { defineService, startService } from '../service/index.ts';
import { freePort } from '../service/testing/index.ts';
import { replicaMembersPath } from './log-routes.ts';
import { replicate } from './replicate.ts';

async function startCounter(port, ports) {
  const replica = {};
  const definition = defineService({
    name: 'counter',
    async http(app, context) {
      const apply = (state) => ++state.value;
      replica.counter = await replicate(app, context, { initial: { value: 0 }, apply, query: () => {} });
    },
  });
  const env = {
    PORT: String(port),
    DATA_DIR: ':memory:',
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'error',
    REPLICA_ADDRESS: `127.0.0.1:${port}`,
    REPLICA_ADDRESSES: ports.map((each) => `127.0.0.1:${each}`).join(),
  };
  const service = await startService(definition, { host: nodeHost({ faultsAllowed: false }), env });
  onTestFinished(() => service.drain());

  replica.ask = async (path, body) => {
    const response = await fetch(
      service.address + path,
      body && { method: 'POST', body: JSON.stringify(body) },
    );
    return { code: response.status, ...(await response.json()) };
  };
  return replica;
}

it('readiness and forwarding follow the stored members', async () => {
  const ports = [await freePort(), await freePort()];
  const first = await startCounter(ports[0], ports.slice(0, 1));
  expect(await first.counter.propose()).toBe(1);

  const second = await startCounter(ports[1], ports);
  await expect
    .poll(() => second.ask('/ready'))
    .toMatchObject({ code: 503, problem: expect.stringContaining('add 2') });
  expect(await second.ask('/health')).toMatchObject({ code: 200 });

  const add = (address) => first.ask(replicaMembersPath, { kind: 'add', id: 2, address });
  expect(await add('nowhere')).toMatchObject({ code: 400 });
  expect(await first.counter.propose()).toBe(2);
  await add(`127.0.0.1:${ports[1]}`);
  await expect.poll(() => second.ask('/_holdfast/replica')).toMatchObject({ isLeading: true });
  expect(await second.ask('/ready')).toMatchObject({ code: 200 });

  // The configuration of the first replica does not name the leader.
  expect(await first.counter.propose()).toBe(3);
});

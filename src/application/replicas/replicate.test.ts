import { expect, it, onTestFinished } from 'vitest';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { defineService, startService } from '../service/index.ts';
import { freePort } from '../service/testing/index.ts';
import { type Replicated, replicate } from './replicate.ts';

it('applies a command once for each key, and serves only callers with the cluster key', async () => {
  let counter: Replicated<number, number, void, number>;
  const definition = defineService({
    name: 'counter',
    async http(app, context) {
      counter = await replicate(app, context, {
        initial: { value: 0 },
        apply: (state, amount) => (state.value += amount),
        query: (state) => state.value,
      });
    },
  });
  const port = await freePort();
  const env = {
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'silent',
    DATA_DIR: ':memory:',
    CLUSTER_KEY: 'the-key-of-this-test',
    REPLICA_ADDRESS: `127.0.0.1:${port}`,
    REPLICA_ADDRESSES: `127.0.0.1:${port}`,
  };
  const service = await startService(definition, { host: steadyHost(), env, port });
  onTestFinished(() => service.drain(0));

  for (const key of ['a', 'a', undefined, undefined]) await counter.propose(1, { key });
  expect.soft(await counter.read()).toBe(3);

  for (const method of ['GET', 'POST', 'PUT']) {
    const response = await fetch(`${service.address}/_holdfast/replicated`, { method });
    expect.soft(response.status, method).toBe(401);
  }
});

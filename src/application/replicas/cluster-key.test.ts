import { expect, it } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { createFolderWith } from '../../foundation/typescript/testing/index.ts';
import { defineService, startService } from '../service/index.ts';
import { openLog, openStore } from './open.ts';

const address = '127.0.0.1:1';
const machine = { apply: () => new Uint8Array(), snapshot: () => () => undefined, restore() {} };

const withLog = (app, context) => openLog(app, context, { id: 1, members: [{ id: 1, address }], machine });
const withReplicatedStore = (app, context) => openStore(app, context, { address, members: [address] });
const withSingleStore = (app, context) => openStore(app, context, { address });

/** Starts a service that listens on all addresses, and stops it. */
async function startExposed(open, variables) {
  const definition = defineService({
    name: 'ledger',
    http: async (...given) => void (await open(...given)),
  });
  const env = { HOST: '0.0.0.0', HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', ...variables };
  const service = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { ...env, DATA_DIR: createFolderWith({}) },
  });
  await service.drain(0);
}

it.each([
  ['a replicated log', withLog],
  ['a replicated store', withReplicatedStore],
])("a service with %s starts beyond loopback only with a key, or in a lab's container", async (_, open) => {
  await expect(startExposed(open)).rejects.toThrow('the replicas of ledger need CLUSTER_KEY');

  await expect(startExposed(open, { CLUSTER_KEY: 'k'.repeat(16) })).resolves.toBeUndefined();
  await expect(startExposed(open, { HOLDFAST_LAB: 'container' })).resolves.toBeUndefined();
});

it('a service whose store has no replicas starts beyond loopback without a key', async () => {
  await expect(startExposed(withSingleStore)).resolves.toBeUndefined();
});

import path from 'node:path';
import { freePorts } from '../../measure/ports.ts';
import { requestJson, storeRequestTimeoutMs } from './request.ts';
import { StoreServerCluster, type StoreServerSpec } from './store.ts';

const root = path.resolve(import.meta.dirname, '../../..');
const main = path.join(root, 'systems/kvs/replica/main.ts');
/** The compile cache, as in `holdfast up`. Without it, compiling takes half of the startup time. */
const compiled = path.join(root, 'node_modules/.cache/holdfast/compiled');
const clusterKey = 'a-key-that-only-this-bench-uses-0002';

/** Three replicas of our own store, as `holdfast up` would start them. */
export async function startKvs(folder: string, size = 3): Promise<StoreServerCluster> {
  const ports = await freePorts(size);
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  return StoreServerCluster.start(
    'kvs',
    folder,
    addresses.map((address) => member(address, addresses)),
  );
}

async function isWrittenOn(copies: number, url: string): Promise<boolean> {
  const response = await fetch(url, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ value: 'yes', copies }),
    signal: AbortSignal.timeout(storeRequestTimeoutMs),
  });
  await response.text();
  return response.status === 200 || response.status === 201;
}

function member(address: string, addresses: readonly string[]): StoreServerSpec {
  return {
    address,
    command: (data) => ({
      program: process.execPath,
      args: [main],
      env: {
        PORT: address.split(':')[1] as string,
        HOST: '127.0.0.1',
        SOCKET_ADDRESS: address,
        VIEW: addresses.join(','),
        DATA_DIR: data,
        CLUSTER_KEY: clusterKey,
        HOLDFAST_REGISTRY: 'none',
        NODE_COMPILE_CACHE: compiled,
      },
    }),
    // A write that every replica has stored durably proves that all replicas are up and connected.
    isReady: () => isWrittenOn(addresses.length, `http://${address}/kvs/is-ready`),
    async read(key) {
      const { value } = await requestJson(`http://${address}/kvs/${key}`);
      return value as string | undefined;
    },
  };
}

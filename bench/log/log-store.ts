import path from 'node:path';
import { requestJson } from '../kvs/stores/request.ts';
import { StoreServerCluster, type StoreServerSpec } from '../kvs/stores/store.ts';
import { freePorts } from '../measure/ports.ts';

const root = path.resolve(import.meta.dirname, '../..');
const main = path.join(import.meta.dirname, 'replica/main.ts');
/** The compile cache, as in `holdfast up`. Without it, compiling takes half of the startup time. */
const compiled = path.join(root, 'node_modules/.cache/holdfast/compiled');

/** The replicas, and the address of each for the binary link protocol. */
export interface ReplicatedLogCluster {
  readonly store: StoreServerCluster;
  readonly linkAddresses: readonly string[];
}

export async function startReplicatedLogCluster(folder: string, size = 3): Promise<ReplicatedLogCluster> {
  const addresses = (await freePorts(2 * size)).map((port) => `127.0.0.1:${port}`);
  const members = addresses.slice(0, size);
  const linkAddresses = addresses.slice(size);
  const store = await StoreServerCluster.start(
    'log',
    folder,
    members.map((_, at) => member(at, members, linkAddresses)),
  );
  return { store, linkAddresses };
}

function member(at: number, members: readonly string[], linkAddresses: readonly string[]): StoreServerSpec {
  const address = members[at] as string;
  return {
    address,
    command: (data) => ({
      program: process.execPath,
      args: [main],
      env: {
        ID: String(at + 1),
        MEMBERS: members.join(','),
        PORT: address.split(':')[1] as string,
        LINK_ADDRESS: linkAddresses[at] as string,
        DATA_DIR: data,
        HOLDFAST_REGISTRY: 'none',
        LOG_LEVEL: 'error',
        NODE_COMPILE_CACHE: compiled,
      },
    }),
    isReady: async () => typeof (await requestJson(`http://${address}/leader`)).id === 'number',
    read: async (key) => (await requestJson(`http://${address}/kvs/${key}`)).value as string | undefined,
  };
}

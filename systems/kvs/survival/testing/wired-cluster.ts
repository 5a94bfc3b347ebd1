import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { until } from 'holdfast/service/testing';
import { Network } from 'holdfast/service/testing/netns';
import { ReplicaUnderTest } from './replica.ts';

const port = 8090;

/** Replicas in separate network namespaces, whose links a test can take down. */
export class NetworkNamespaceCluster {
  readonly network: Network;
  readonly replicas: readonly ReplicaUnderTest[];
  readonly #folder: string;

  /** Resolves when every replica has a link to every other, and is ready. */
  static async start(size: number): Promise<NetworkNamespaceCluster> {
    const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-kvs-netns-'));
    const network = await Network.create({ folder, machines: size, port });
    const cluster = new NetworkNamespaceCluster(folder, network);
    try {
      await Promise.all(cluster.replicas.map((replica) => replica.start()));
      for (const replica of cluster.replicas) {
        for (const { address } of cluster.others(replica)) {
          await replica.line(new RegExp(`peer up peer=${address} `));
        }
        const isReady = async (): Promise<boolean> =>
          (await replica.ask('GET', '/ready', {})).status === 200;
        await until(isReady, `${replica.address} is ready`);
      }
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  private constructor(folder: string, network: Network) {
    this.#folder = folder;
    this.network = network;
    const view = network.machines.map(({ ip }) => `${ip}:${port}`).join(',');
    this.replicas = network.machines.map(
      (machine, index) =>
        new ReplicaUnderTest(machine, port, { VIEW: view, DATA_DIR: path.join(folder, String(index)) }),
    );
  }

  others(replica: ReplicaUnderTest): readonly ReplicaUnderTest[] {
    return this.replicas.filter((each) => each !== replica);
  }

  /** Resolves when every replica has applied the writes that this causal metadata refers to. */
  async everywhere(key: string, metadata: unknown): Promise<void> {
    for (const replica of this.replicas) {
      const covers = async () => (await replica.get(key, metadata)).status === 200;
      await until(covers, `${key} is everywhere`);
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.replicas.map((replica) => replica.close()));
    await this.network.close();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

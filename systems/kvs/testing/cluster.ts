import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePort, type ServiceResponse, until } from 'holdfast/service/testing';
import { type InstanceEnvironment, KvsInstanceProcess } from './instance.ts';

/** The causal metadata that a client copies from each response into its next request. */
export type CausalMetadata = unknown;

/** Replica processes, each with its own data folder, and the faults that tests inject into them. */
export class KvsTestCluster {
  readonly replicas: readonly KvsInstanceProcess[];
  readonly #root: string;
  readonly #folder: string;
  readonly #environment: InstanceEnvironment;
  readonly #joiners: KvsInstanceProcess[] = [];

  /** Resolves when every replica is connected to every other, and ready. */
  static async start(size = 3, environment: InstanceEnvironment = {}, root = ''): Promise<KvsTestCluster> {
    const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-kvs-'));
    const ports: number[] = [];
    while (ports.length < size) ports.push(await freePort());
    const cluster = new KvsTestCluster(folder, ports, environment, root);
    try {
      await Promise.all(cluster.replicas.map((each) => each.start()));
      await Promise.all(cluster.replicas.map((each) => cluster.#waitUntilConnectedAndReady(each)));
      await cluster.whole();
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  private constructor(
    folder: string,
    ports: readonly number[],
    environment: InstanceEnvironment,
    root: string,
  ) {
    this.#root = root;
    this.#folder = folder;
    this.#environment = environment;
    const view = ports.map((port) => `127.0.0.1:${port}`).join(',');
    this.replicas = ports.map((port) => this.#instance(port, view));
  }

  get addresses(): string[] {
    return this.replicas.map(({ address }) => address);
  }

  at(index: number): KvsInstanceProcess {
    const found = this.replicas[index];
    if (found === undefined) throw new Error(`There is no replica ${index}.`);
    return found;
  }

  /** Creates, without starting it, a new replica that knows the others but is unknown to them. */
  async joiner(): Promise<KvsInstanceProcess> {
    const port = await freePort();
    const view = [...this.addresses, `127.0.0.1:${port}`].join(',');
    const instance = this.#instance(port, view);
    this.#joiners.push(instance);
    return instance;
  }

  /** Deletes a replica's data, so that it next starts with an empty disk. */
  async wipe(replica: KvsInstanceProcess): Promise<void> {
    await rm(this.folderOf(replica), { recursive: true });
  }

  folderOf(replica: KvsInstanceProcess): string {
    return path.join(this.#folder, String(replica.port));
  }

  /** Drops all traffic between two replicas. */
  async cut(one: KvsInstanceProcess, other: KvsInstanceProcess): Promise<void> {
    await Promise.all([
      one.inject({ kind: 'network', peer: other.address, drop: true }),
      other.inject({ kind: 'network', peer: one.address, drop: true }),
    ]);
  }

  /** Partitions one replica from all other replicas. */
  async isolate(replica: KvsInstanceProcess): Promise<void> {
    const others = this.replicas.filter((each) => each !== replica);
    await Promise.all(others.map((other) => this.cut(replica, other)));
  }

  /**
   * Isolates a replica and waits until both sides detect the partition, so that replication resumes only
   * after a delay once the partition heals.
   */
  async isolateForLong(replica: KvsInstanceProcess): Promise<void> {
    const others = this.replicas.filter((each) => each !== replica);
    const from = this.replicas.map(({ lines }) => lines.length);
    const cutFrom = (at: KvsInstanceProcess, peer: KvsInstanceProcess): Promise<string> =>
      at.line(new RegExp(`cut off peer=${peer.address}$`), from[this.replicas.indexOf(at)]);
    await this.isolate(replica);
    await Promise.all(others.flatMap((other) => [cutFrom(other, replica), cutFrom(replica, other)]));
  }

  /** Removes all partitions. */
  async heal(): Promise<void> {
    await Promise.all(this.replicas.map((replica) => replica.heal()));
  }

  /**
   * Waits until every replica has every other replica in its membership view, and resolves to the
   * milliseconds that took.
   */
  whole(withinMs?: number): Promise<number> {
    const isWhole = async (): Promise<boolean> => {
      const views = await Promise.all(this.replicas.map(fetchClusterView));
      return views.every((view) => this.addresses.every((address) => view.includes(address)));
    };
    return until(isWhole, 'every replica has all others in its view', withinMs);
  }

  async stop(): Promise<void> {
    await Promise.all([...this.replicas, ...this.#joiners].map((each) => each.kill()));
    await rm(this.#folder, { recursive: true, force: true });
  }

  /** The view lists peers that were never seen, and a replica is also ready while no peer responds. */
  async #waitUntilConnectedAndReady(replica: KvsInstanceProcess): Promise<void> {
    for (const peer of this.replicas.filter((each) => each !== replica)) {
      await replica.line(new RegExp(`peer up peer=${peer.address} `));
    }
    const isReady = async (): Promise<boolean> => (await replica.ask('GET', '/ready')).status === 200;
    await until(isReady, `${replica.address} is ready`);
  }

  #instance(port: number, view: string): KvsInstanceProcess {
    const environment = {
      SOCKET_ADDRESS: `127.0.0.1:${port}`,
      VIEW: view,
      DATA_DIR: path.join(this.#folder, String(port)),
      ...this.#environment,
    };
    return new KvsInstanceProcess(port, environment, this.#root);
  }
}

export function putKeyValue(
  at: KvsInstanceProcess,
  key: string,
  value: unknown,
  metadata: CausalMetadata = null,
): Promise<ServiceResponse> {
  return at.ask('PUT', pathOf(key), { value, 'causal-metadata': metadata });
}

export function getKeyValue(
  at: KvsInstanceProcess,
  key: string,
  metadata: CausalMetadata = null,
): Promise<ServiceResponse> {
  return at.ask('GET', pathOf(key), { 'causal-metadata': metadata });
}

export function deleteKey(
  at: KvsInstanceProcess,
  key: string,
  metadata: CausalMetadata = null,
): Promise<ServiceResponse> {
  return at.ask('DELETE', pathOf(key), { 'causal-metadata': metadata });
}

export async function fetchClusterView(at: KvsInstanceProcess): Promise<readonly string[]> {
  return (await at.ask('GET', '/view')).body.view as readonly string[];
}

function pathOf(key: string): string {
  return `/kvs/${encodeURIComponent(key)}`;
}

export function responseCausalMetadataOf({ body }: ServiceResponse): CausalMetadata {
  return body['causal-metadata'];
}

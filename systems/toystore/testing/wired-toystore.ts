import { randomUUID } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type ServiceProcess, until } from 'holdfast/service/testing';
import { Network } from 'holdfast/service/testing/netns';
import { limits } from './limits.ts';
import { type ToystoreOptions, ToystoreUnderTest } from './toystore.ts';

/** A toy store with each process in its own network namespace, whose link a test can take down. */
export class NetworkNamespaceToystore {
  readonly store: ToystoreUnderTest;
  readonly #network: Network;
  readonly #folder: string;

  /** Resolves when the store accepts orders. */
  static async start(options: ToystoreOptions): Promise<NetworkNamespaceToystore> {
    const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-toystore-netns-'));
    const network = await Network.create({ folder, machines: 5, port: 8100 });
    try {
      const env = { CLUSTER_KEY: randomUUID(), ...options.env };
      const store = await ToystoreUnderTest.start({ ...options, env, machines: network.machines });
      return new NetworkNamespaceToystore(store, network, folder);
    } catch (error) {
      await network.close();
      await rm(folder, { recursive: true, force: true });
      throw error;
    }
  }

  private constructor(store: ToystoreUnderTest, network: Network, folder: string) {
    this.store = store;
    this.#network = network;
    this.#folder = folder;
  }

  /**
   * Disconnects an order replica for `forMs`, and at least until the others have a leader without it.
   * Resolves when all three agree on the leader again.
   */
  async cutOff(replica: ServiceProcess, forMs: number): Promise<void> {
    const index = this.store.replicas.indexOf(replica);
    const others = this.store.replicas.filter((each) => each !== replica);
    await this.#network.unplug(index);
    const isCut = async (): Promise<boolean> => {
      const [own, ...theirs] = await Promise.all([replica, ...others].map(leaderOf));
      return own === null && theirs[0] !== null && theirs[0] !== index + 1 && theirs[0] === theirs[1];
    };
    await Promise.all([setTimeout(forMs), until(isCut, 'the others go on without it', limits.cutMs)]);
    await this.#network.plug(index);
    const isBack = async (): Promise<boolean> => {
      const leaders = new Set(await Promise.all(this.store.replicas.map(leaderOf)));
      return leaders.size === 1 && !leaders.has(null);
    };
    await until(isBack, 'all follow the same leader', limits.cutMs);
  }

  async stop(): Promise<void> {
    await this.store.stop();
    await this.#network.close();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

/** Returns the id of the leader, as the given replica reports it. */
async function leaderOf(replica: ServiceProcess): Promise<unknown> {
  return (await replica.ask('GET', '/leader')).body.leader_id;
}

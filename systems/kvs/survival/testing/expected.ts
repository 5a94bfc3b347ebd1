import { until } from 'holdfast/service/testing';
import { expect } from 'vitest';
import {
  deleteKey,
  getKeyValue,
  type KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from '../../testing/cluster.ts';
import type { KvsInstanceProcess } from '../../testing/instance.ts';
import { limits } from './limits.ts';

/** One client that rotates through the replicas and tracks each key's expected, acknowledged value. */
export class ExpectedValueTrackingClient {
  readonly #cluster: KvsTestCluster;
  readonly #values = new Map<string, unknown>();
  #metadata: unknown = null;

  constructor(cluster: KvsTestCluster) {
    this.#cluster = cluster;
  }

  /** Writes new values to the keys `<prefix>0`, `<prefix>1` and so on. */
  async write(prefix: string, count: number, at: readonly KvsInstanceProcess[]): Promise<void> {
    for (let number = 0; number < count; number++) {
      const key = `${prefix}${number}`;
      const value = `${key} ${this.#values.size} ${String(this.#values.get(key) ?? '')}`.slice(0, 100);
      await this.#until(at, number, (replica) => putKeyValue(replica, key, value, this.#metadata));
      this.#values.set(key, value);
    }
  }

  async delete(prefix: string, count: number, at: readonly KvsInstanceProcess[]): Promise<void> {
    for (let number = 0; number < count; number++) {
      const key = `${prefix}${number}`;
      await this.#until(at, number, (replica) => deleteKey(replica, key, this.#metadata));
      this.#values.set(key, undefined);
    }
  }

  /** Checks that every replica eventually accepts the client's causal token and has the expected values. */
  async check(at: readonly KvsInstanceProcess[] = this.#cluster.replicas): Promise<void> {
    for (const replica of at) {
      const covers = async () => (await getKeyValue(replica, 'none', this.#metadata)).status === 404;
      await until(covers, `${replica.address} has caught up`, limits.waitMs);
      const told = new Map<string, unknown>();
      for (const key of this.#values.keys()) told.set(key, (await getKeyValue(replica, key)).body.value);
      expect(told, replica.address).toEqual(this.#values);
    }
  }

  async #until(
    at: readonly KvsInstanceProcess[],
    number: number,
    ask: (replica: KvsInstanceProcess) => ReturnType<typeof putKeyValue>,
  ): Promise<void> {
    const replica = at[number % at.length] as KvsInstanceProcess;
    await until(
      async () => {
        const told = await ask(replica);
        if (told.status === 503) return false;
        expect(told.status).toBeLessThan(300);
        this.#metadata = responseCausalMetadataOf(told);
        return true;
      },
      'a write is taken',
      limits.waitMs,
    );
  }
}

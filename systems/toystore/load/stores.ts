import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { LoadContext, RunningInstance } from 'holdfast/topology';
import { type OwnProcess, startOwnProcess } from './own-process.ts';
import { createPrivateFolder } from './private-folder.ts';
import { addressVariablesOf, type StoreBackEnd, startPrivateBackEnd } from './private-store.ts';
import type { CacheMode } from './results.ts';
import type { LoadTestSettings } from './settings.ts';

export interface FrontEnd {
  readonly cache: CacheMode;
  readonly address: string;
}

/** One book of orders, and the front ends through which the clients reach it. */
export interface LoadedStore {
  readonly frontEnds: readonly FrontEnd[];
  /** Empty if the replicas are not known. */
  readonly replicas: readonly RunningInstance[];
}

/**
 * Opens the stores that a run measures, and stops whatever it has started for them.
 *
 * A comparison gives each cache mode a private store, because a catalog invalidates for all of its front
 * ends. `--kill` and `--others` concern the running store, so both modes then share that one.
 */
export class LoadedStores {
  readonly #context: LoadContext;
  readonly #starts: Promise<OwnProcess>[] = [];
  #folder: string | undefined;

  constructor(context: LoadContext) {
    this.#context = context;
  }

  async open({ frontEnd, caches, killEveryS, isShared }: LoadTestSettings): Promise<LoadedStore[]> {
    const context = this.#context;
    if (frontEnd !== undefined)
      return [{ frontEnds: [{ cache: 'as it is', address: frontEnd }], replicas: [] }];

    const address = context.addressOf('toystore');
    const replicas = context.instancesOf('toystore-order');
    if (!context.running) return [{ frontEnds: [{ cache: 'as it is', address }], replicas }];
    if (!caches.includes('off')) return [{ frontEnds: [{ cache: 'on', address }], replicas }];

    if (killEveryS !== undefined || isShared) {
      const catalog = context.addressOf('toystore-catalog');
      const backEnd = { catalog, orders: context.addressesOf('toystore-order') };
      const frontEnds = await Promise.all(caches.map((cache) => this.#startFrontEnd(backEnd, cache)));
      return [{ frontEnds, replicas }];
    }

    context.progress(0, 'starting a private store for each mode');
    const stores: LoadedStore[] = [];
    for (const cache of caches) stores.push(await this.#startPrivateStore(cache));
    return stores;
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#starts.map(async (start) => (await start).stop()));
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
  }

  async #startPrivateStore(cache: 'on' | 'off'): Promise<LoadedStore> {
    // The data folder is on the disk that the running store uses, unlike a temporary folder.
    this.#folder ??= createPrivateFolder(join(this.#context.dataFolder, 'load'));

    const backEnd = await startPrivateBackEnd(join(this.#folder, cache), this.#start);
    const replicas = backEnd.orders.map((address, index) => ({
      name: `private-order-${index + 1}`,
      address,
    }));
    return { frontEnds: [await this.#startFrontEnd(backEnd, cache)], replicas };
  }

  async #startFrontEnd(backEnd: StoreBackEnd, cache: 'on' | 'off'): Promise<FrontEnd> {
    const { address } = await this.#start('front-end', { ...addressVariablesOf(backEnd), CACHE: cache });
    return { cache, address };
  }

  readonly #start: typeof startOwnProcess = (part, variables) => {
    const start = startOwnProcess(part, { CLUSTER_KEY: this.#context.clusterKey, ...variables });
    this.#starts.push(start);
    return start;
  };
}

// Upgrades kvs from an earlier release one replica at a time under load, and takes it back.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { rollableReleases } from '../../systems/barbershop/testing/release.ts';
import { KvsTestCluster, responseCausalMetadataOf } from '../../systems/kvs/testing/cluster.ts';
import { installRelease } from './testing/installation.ts';

const stepMs = 60_000;

/** Clients that write each key once, and delete every third one at another replica. */
class Load {
  /** Whether each key must exist. It has only the keys whose last change was acknowledged. */
  expected = new Map();
  #cluster;
  #copies;
  #clients;
  #keyCount = 0;
  #isStopped = false;

  constructor(cluster, copies) {
    this.#cluster = cluster;
    this.#copies = copies;
    this.#clients = [1, 2, 3, 4].map(() => this.#run());
  }

  untilMoreWrites() {
    const goal = this.expected.size + 200;
    return until(() => this.expected.size >= goal, 'more writes are acknowledged', stepMs);
  }

  stop() {
    this.#isStopped = true;
    return Promise.all(this.#clients);
  }

  async #run() {
    while (!this.#isStopped) {
      const number = this.#keyCount++;
      const key = `key-${number}`;
      const written = await this.#send(number, 'PUT', key, { value: number });
      if (written?.status !== 201) continue;

      if (number % 3 !== 0) {
        this.expected.set(key, true);
        continue;
      }
      const metadata = { 'causal-metadata': responseCausalMetadataOf(written) };
      const deleted = await this.#send(number / 3, 'DELETE', key, metadata);
      if (deleted?.status === 200) this.expected.set(key, false);
    }
  }

  /** Returns undefined if the replica is down. */
  async #send(turn, method, key, body) {
    await sleep(50);
    const request = { 'causal-metadata': null, copies: this.#copies, ...body };
    const replica = this.#cluster.at(turn % this.#cluster.replicas.length);
    return replica.ask(method, `/kvs/${key}`, request).catch(() => undefined);
  }
}

async function wrongKeysAt(replica, expected) {
  const keys = new Set();
  for (let after = ''; after !== null;) {
    const { body } = await replica.ask('GET', `/kvs?limit=1000&after=${after}`);
    for (const key of body.keys) keys.add(key);
    after = body.next;
  }
  return [...expected.keys()].filter((key) => keys.has(key) !== expected.get(key));
}

it.each([
  ['on disks', '0.12.0', {}, 1],
  ['on disks', '0.11.0', {}, 1],
  ['in memory', '0.12.0', { DATA_DIR: ':memory:' }, 2],
])(
  'keeps every write and delete %s, from %s to this release and back',
  { timeout: 600_000 },
  async (_, release, env, copies) => {
    const { root, upgrade, goBack } = installRelease(rollableReleases[release], 'systems/kvs');
    const cluster = await KvsTestCluster.start(3, { HOLDFAST_BUILD: 'off', ...env }, root);
    onTestFinished(() => cluster.stop());
    const load = new Load(cluster, copies);
    onTestFinished(() => load.stop());

    const rollOut = async () => {
      for (const replica of cluster.replicas) {
        await load.untilMoreWrites();
        await replica.stop();
        await replica.start();
        await until(async () => (await replica.ask('GET', '/ready')).status === 200, 'it is ready', stepMs);
      }
      await load.untilMoreWrites();
    };
    upgrade();
    await rollOut();
    goBack();
    await rollOut();
    await load.stop();

    await cluster.whole();
    for (const replica of cluster.replicas) {
      await expect.poll(() => wrongKeysAt(replica, load.expected)).toEqual([]);
    }
  },
);

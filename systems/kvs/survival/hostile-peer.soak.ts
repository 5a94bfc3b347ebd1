import { until } from 'holdfast/service/testing';
import { Prng } from 'holdfast/std';
import { afterEach, it } from 'vitest';
import { KvsTestCluster } from '../testing/cluster.ts';
import { sendMutatedMessages } from './testing/lies.ts';
import { newId, RoguePeer } from './testing/rogue-peer.ts';
import { expectHealthyReplicas } from './testing/well.ts';
import { replicaMessageKinds } from './testing/wire.ts';

let cluster: KvsTestCluster;

afterEach(() => cluster?.stop());

it('replicas stay healthy through 1,000 rounds of mutated peer messages', async () => {
  cluster = await KvsTestCluster.start(2);
  const seed = Number(process.env.SEED ?? Date.now() % 1_000_000);
  const prng = new Prng(seed);
  const rogue = await RoguePeer.connect({ target: cluster.at(0).address });
  try {
    for (let round = 0; round < 1_000; round++) {
      await sendMutatedMessages(rogue, prng);
      if (round % 20 === 0) await expectHealthyReplicas(cluster);
    }
    await expectHealthyReplicas(cluster);
  } catch (error) {
    throw new Error(`SEED=${seed} in the environment tells the same lies.`, { cause: error });
  } finally {
    await rogue.close();
  }
});

/** Retaining even a large part of the 60 handshake messages would exceed this heap limit. */
const heapMib = 160;

it('large greetings from 60 unknown peers are not retained in memory', async () => {
  cluster = await KvsTestCluster.start(2, { NODE_OPTIONS: `--max-old-space-size=${heapMib}` });
  for (let count = 0; count < 60; count++) {
    const rogue = await RoguePeer.connect({ target: cluster.at(0).address });
    rogue.greet(Array.from({ length: 60_000 }, () => [newId(), 1] as const));
    await until(
      async () => rogue.heard.has(replicaMessageKinds.verdict) || rogue.downs > 0,
      'it was heard',
    );
    await rogue.close();
  }
  await expectHealthyReplicas(cluster);
});

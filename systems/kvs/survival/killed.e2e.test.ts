import { afterEach, it } from 'vitest';
import { KvsTestCluster } from '../testing/cluster.ts';
import { ContinuousKvsLoadClients } from './testing/load.ts';

let cluster: KvsTestCluster;

afterEach(() => cluster?.stop());

it('no acknowledged write is lost when all replicas are killed with -9 three times', async () => {
  cluster = await KvsTestCluster.start(3);
  const load = new ContinuousKvsLoadClients(cluster.replicas, 4).start();
  for (let round = 0; round < 3; round++) {
    await load.more(150);
    await Promise.all(cluster.replicas.map((replica) => replica.kill()));
    await Promise.all(cluster.replicas.map((replica) => replica.start()));
    await load.everySessionAnswered();
  }
  await load.stop();
  await load.verify();
}, 240_000);

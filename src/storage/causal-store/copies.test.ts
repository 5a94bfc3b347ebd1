import { describe, expect, it } from 'vitest';
import type { StoreResult } from './index.ts';
import { CausalStoreTestCluster } from './testing/cluster.ts';

/** Writes at r1 with three copies, calls `meanwhile`, and waits for the result. */
function putOnAll(cluster: CausalStoreTestCluster, meanwhile: () => void): StoreResult | undefined {
  let result: StoreResult | undefined;
  cluster.store('r1').put({ key: 'a', value: '1', token: '', copies: 3 }, (given) => {
    result = given;
  });

  meanwhile();
  cluster.until(() => result !== undefined, 'a result');
  return result;
}

function untilStored(cluster: CausalStoreTestCluster, name: string): void {
  const { table } = cluster.store(name).replica.ledger.state;
  cluster.until(() => table.get('a') !== undefined, `${name} has the write`);
}

describe('a write that waits for copies', () => {
  it('is confirmed by a peer that got it from a third replica', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    cluster.host('r3').crash('process');
    cluster.runFor(10);
    const cut = cluster.simulation.partition(['r1'], ['r3']);

    const result = putOnAll(cluster, () => {
      untilStored(cluster, 'r2');
      cluster.restart('r3');
      untilStored(cluster, 'r3');
      cut.mend();
    });

    expect(result).toMatchObject({ kind: 'created', isReplicated: true });
  });

  it('is confirmed by a peer whose acknowledgement was lost in a crash', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    const cut = cluster.simulation.partition(['r3'], ['r1'], { oneWay: true });

    const result = putOnAll(cluster, () => {
      untilStored(cluster, 'r3');
      cluster.host('r3').crash('power');
      cut.mend();
      cluster.restart('r3');
    });

    expect(result).toMatchObject({ kind: 'created', isReplicated: true });
  });
});

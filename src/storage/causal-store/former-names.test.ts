import { expect, it } from 'vitest';
import { CausalStoreTestCluster, replicaAddressOf } from './testing/cluster.ts';

it('keeps the names that the metrics and checkers of 0.9.0 read from the core', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  cluster.runFor(3_000);
  const { ledger, clients, exchange } = cluster.store('r1').replica;
  const { origin } = cluster.store('r2').replica.ledger.own;

  expect(ledger.intake).toBe(ledger.delivery);
  expect(ledger.isPublishing).toBe(false);
  expect([...ledger.state.nodes.lives].map((each) => each.origin)).toContain(origin);
  expect(clients.waiting).toBe(0);
  expect(exchange.peer(replicaAddressOf('r2'))).toMatchObject({ isUp: true, greeting: { origin } });
});

import type { Meter } from '../../foundation/telemetry/index.ts';
import type { CausalStore } from '../causal-store/index.ts';

/** Registers the metrics of a causal store replica, which are read at each collection. */
export function watchCausalStore(meter: Meter, store: CausalStore): void {
  const { replica } = store;
  const gauge = (name: string, unit: string, description: string, read: () => number): void =>
    meter.gauge({ name: `holdfast.store.${name}`, unit, description }, [], (report) => report(read()));

  gauge('members', '{member}', 'Replicas that belong to the store, alive or not.', () => store.members);
  gauge(
    'live',
    '{member}',
    'Members that are alive, in the opinion of this one.',
    () => store.view().length,
  );
  gauge('keys', '{key}', 'Keys with a value.', () => replica.ledger.state.table.size);
  gauge(
    'tombstones',
    '{key}',
    'Deletes that cannot be forgotten yet.',
    () => replica.ledger.state.table.tombstones,
  );
  gauge('unstable', '{record}', 'Records above the horizon: not every member is known to have them.', () =>
    recordsAbove(replica.ledger.state.claims.stable, replica.ledger.state.applied),
  );
  gauge(
    'held',
    '{record}',
    'Records that came before what they depend on.',
    () => replica.ledger.delivery.held,
  );
  gauge(
    'undurable',
    '{record}',
    'Records on their way to the disk.',
    () => replica.ledger.delivery.undurable,
  );
  gauge(
    'waiting',
    '{request}',
    'Requests that wait for what they depend on.',
    () => replica.parts.requests.waiting,
  );
  meter.gauge(
    {
      name: 'holdfast.store.applied',
      unit: '{record}',
      description: 'Records that a member has written since its start and that have taken effect here.',
    },
    ['holdfast.peer', 'holdfast.life'],
    (report) => {
      const { members, nodes, applied } = replica.ledger.state;
      for (const { address, binding } of members.present()) {
        const incarnation = binding.node === undefined ? undefined : nodes.current(binding.node);
        if (incarnation !== undefined) report(applied.get(incarnation) ?? 0, address, incarnation);
      }
    },
  );
}

type Vector = ReadonlyMap<string, number>;

function recordsAbove(horizon: Vector, applied: Vector): number {
  let count = 0;
  for (const [origin, sequence] of applied) count += sequence - (horizon.get(origin) ?? 0);
  return count;
}

import type { Meter } from '../../foundation/telemetry/index.ts';
import type { ReplicatedLog } from '../replicated-log/index.ts';

/** Registers the metrics of a log replica and, while it leads, of its followers. */
export function watchReplicatedLog(meter: Meter, log: ReplicatedLog): void {
  const gauge = (name: string, unit: string, description: string, read: () => number): void =>
    meter.gauge({ name: `holdfast.log.${name}`, unit, description }, [], (report) => report(read()));

  gauge('leading', '1', '1 for the replica that leads and can respond, 0 for others.', () =>
    log.status().isLeading ? 1 : 0,
  );
  gauge('term', '{term}', 'The term it is in.', () => log.status().term);
  gauge(
    'applied',
    '{entry}',
    'The last entry that is committed and has taken effect here.',
    () => log.status().applied,
  );
  gauge('last', '{entry}', 'The last entry in its log.', () => log.status().last);
  gauge('members', '{member}', 'Replicas that the log has.', () => log.status().members.length);
  meter.gauge(
    {
      name: 'holdfast.log.lag',
      unit: '{entry}',
      description: 'Entries that a follower is not known to have. Only the leader reports it.',
    },
    ['holdfast.peer'],
    (report) => {
      const { id: own, members } = log.status();
      for (const { id } of members) {
        const entries = id === own ? undefined : log.replica.lagOf(id);
        if (entries !== undefined) report(entries, id);
      }
    },
  );
}

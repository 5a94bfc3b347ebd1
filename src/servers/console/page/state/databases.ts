import type { InstanceRow } from '../../wire.ts';
import { replicaMetricByPeer } from './replicas.ts';

/** A database server, as the instances of one service see it. */
export interface DatabaseServer {
  readonly name: string;
  /** The server's reported roles. There are several while the instances disagree about its role. */
  readonly roles: readonly string[];
  readonly lagMs: number | undefined;
  readonly lagBytes: number | undefined;
  /** The number of reads since the earlier snapshot that was passed to `databaseServersOf`. */
  readonly reads: number;
}

/** Combines the metrics of a service's instances. `earlier` has the same instances at a previous moment. */
export function databaseServersOf(
  instances: readonly InstanceRow[],
  earlier: Readonly<Record<string, InstanceRow>>,
): DatabaseServer[] {
  const roles = instances.flatMap((each) => replicaMetricByPeer(each, 'db.role').map(([key]) => key));
  const nameIn = (key: string): string => key.slice(0, key.lastIndexOf(' '));
  return [...Map.groupBy(roles, nameIn)].map(([name, keys]) => {
    const highest = (metric: string): number | undefined => {
      const values = instances.flatMap(({ protocol }) => protocol[`${metric} ${name}`] ?? []);
      return values.length === 0 ? undefined : Math.max(...values);
    };
    const readsOf = ({ instance, protocol }: InstanceRow): number => {
      const now = protocol[`db.reads ${name}`] ?? 0;
      const before = earlier[instance]?.protocol[`db.reads ${name}`] ?? now;
      // A lower count means that the instance has restarted and its counter was reset.
      return now >= before ? now - before : now;
    };
    const lagS = highest('db.replica_lag_seconds');
    return {
      name,
      roles: [...new Set(keys.map((key) => key.slice(name.length + 1)))],
      lagMs: lagS === undefined ? undefined : lagS * 1_000,
      lagBytes: highest('db.replica_backlog_bytes'),
      reads: instances.reduce((sum, each) => sum + readsOf(each), 0),
    };
  });
}

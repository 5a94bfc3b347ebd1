import type { EngineName, ResolvedSystem, Topology } from '../../operations/topology/index.ts';
import type { DrillTarget } from './target.ts';

/** A scenario of deliberately injected faults. Any fault that it leaves is removed afterwards. */
export interface Drill {
  readonly name: string;
  /** A description for users. */
  readonly summary: string;
  /** Whether some instance can serve requests throughout the drill, so that no client may see an error. */
  readonly isSpared: boolean;
  /** The database engine (PostgreSQL or Redis) that must be running, under `holdfast up --engines`. */
  readonly engine?: EngineName;
  /**
   * Whether the drill generates load with the system's `transactions` clients instead of its default clients.
   */
  readonly isTransactional?: boolean;
  /**
   * Whether the drill only kills, stops, pauses and restarts instances, so that it also works under Compose.
   */
  readonly isPortable?: boolean;
  isFor(system: ResolvedSystem, topology: Topology): boolean;
  run(target: DrillTarget): Promise<void>;
}

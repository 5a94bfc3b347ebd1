import type { EngineName, ResolvedSystem, Topology } from '../../operations/topology/index.ts';
import type { DrillTarget } from './target.ts';

/** A scenario of deliberately injected faults. Any fault that it leaves is removed afterwards. */
export interface Drill {
  readonly name: string;
  /** A description for users. */
  readonly summary: string;
  /** Some instance can serve requests at all times, so no client may see an error. */
  readonly isSpared: boolean;
  /** The engine that must be running, under `holdfast up --engines`. */
  readonly engine?: EngineName;
  /** It runs the clients of the system's `transactions` in place of the usual ones. */
  readonly isTransactional?: boolean;
  /** It only kills, stops, pauses and restarts instances, which Compose can do too. */
  readonly isPortable?: boolean;
  isFor(system: ResolvedSystem, topology: Topology): boolean;
  run(target: DrillTarget): Promise<void>;
}

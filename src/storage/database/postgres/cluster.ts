import type { Clock, Timer } from '../../../foundation/host/index.ts';
import { describeError, must } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { DatabaseServerState } from '../engine.ts';
import { DatabaseUnavailable } from '../errors.ts';
import { limits } from '../limits.ts';
import { splitMultiHostPostgresUrl } from '../place.ts';
import { WalPositionHistory } from './core/positions.ts';
import type { PoolOptions } from './pool.ts';
import { PostgresServerHandle } from './server.ts';

export interface PostgresHostGroupOptions extends PoolOptions {
  readonly log: Logger | undefined;
}

/** Checks the health of all servers, and follows the primary. It never promotes a server. */
export class PostgresHostGroup {
  readonly servers: readonly PostgresServerHandle[];
  readonly positions = new WalPositionHistory(limits.positionsMax);
  readonly #clock: Clock;
  readonly #log: Logger | undefined;
  /**
   * The highest PostgreSQL timeline seen, by system identifier. A primary on a lower timeline has been
   * replaced by a failover.
   */
  readonly #timelines = new Map<string, number>();
  readonly #timers = new Map<PostgresServerHandle, Timer>();
  readonly #loggedRoles = new Map<PostgresServerHandle, DatabaseServerState['role']>();
  /** The server that was the primary last; it may be down. */
  #primary: PostgresServerHandle | undefined;
  #isClosed = false;

  constructor(url: string, options: PostgresHostGroupOptions) {
    const addresses = splitMultiHostPostgresUrl(url);
    const isOnlyHost = addresses.length === 1;
    this.servers = addresses.map((address) => new PostgresServerHandle(address, options, isOnlyHost));
    this.#clock = options.clock;
    this.#log = options.log;
  }

  /** Resolves when every server has been checked once. Rejects if none is a primary. */
  async start(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.probe()));
    this.#elect();
    const { position } = must(this.primary('read').health, 'the health of the primary');
    // The primary's position is read first, because a replica's lag is measured against earlier positions.
    this.positions.add(position);
    const replicas = this.servers.filter((server) => this.roleOf(server) === 'replica');
    await Promise.all(replicas.map((server) => server.probe()));
    for (const server of this.servers) this.#probed(server);
  }

  get isWritable(): boolean {
    return this.#primary !== undefined && this.roleOf(this.#primary) === 'primary';
  }

  /**
   * Returns the primary, or throws a transient error while there is none. A read-only primary still serves
   * reads.
   */
  primary(purpose: 'read' | 'write'): PostgresServerHandle {
    const primary = this.#primary;
    const role = primary && this.roleOf(primary);
    const isUsable = role === 'primary' || (role === 'read-only' && purpose === 'read');
    if (primary !== undefined && isUsable && !this.#isClosed) return primary;
    const found = this.states().map(
      ({ name, role, error }) => `${name} is ${role}${error ? ` (${error})` : ''}`,
    );
    const why = this.#isClosed ? 'The database is closed.' : `No writable primary: ${found.join(', ')}.`;
    throw new DatabaseUnavailable(new Error(why), { isTransient: !this.#isClosed });
  }

  roleOf(server: PostgresServerHandle): DatabaseServerState['role'] {
    const { health } = server;
    if (health === undefined) return 'down';
    if (health.timelineId < (this.#timelines.get(health.systemId) ?? 0)) return 'stale';
    if (health.mode === 'standby') return 'replica';
    if (server !== this.#primary) return 'stale';
    return health.mode === 'writable' ? 'primary' : 'read-only';
  }

  states(): readonly DatabaseServerState[] {
    return this.servers.map((server) => {
      const { name, health } = server;
      const role = this.roleOf(server);
      if (health === undefined) return { name, role, error: describeError(server.error) };
      return { name, role, ...(role === 'replica' ? this.positions.lagOf(health.position) : {}) };
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const timer of this.#timers.values()) timer.cancel();
    await Promise.all(this.servers.map((server) => server.close()));
  }

  /** Each server has its own loop, so one that hangs does not delay finding the new primary. */
  #probed(server: PostgresServerHandle): void {
    if (this.#isClosed) return;
    this.#elect();
    const role = this.roleOf(server);
    const hasUsablePosition = role === 'primary' || role === 'read-only';
    if (server.health !== undefined && hasUsablePosition) {
      this.positions.add(server.health.position);
    }
    this.#logRole(server, role);
    const delayMs = this.isWritable ? limits.probeMs : limits.probeWithoutPrimaryMs;
    const probe = (): void => void server.probe().then(() => this.#probed(server));
    this.#timers.set(server, this.#clock.setTimer(delayMs, probe));
  }

  #elect(): void {
    for (const { health } of this.servers) {
      if (health === undefined) continue;
      const { systemId, timelineId } = health;
      this.#timelines.set(systemId, Math.max(timelineId, this.#timelines.get(systemId) ?? 0));
    }
    const previous = this.#primary;
    // The primary of an unrelated cluster, listed by mistake, must not take over: it has other data.
    const systemId = this.positions.requiredFor(Number.NEGATIVE_INFINITY)?.timeline.split('/')[0];
    const isCandidate = (server: PostgresServerHandle | undefined): boolean => {
      const health = server?.health;
      if (health === undefined || health.mode === 'standby') return false;
      if (this.servers.length > 1 && systemId !== undefined && health.systemId !== systemId) return false;
      return health.timelineId === this.#timelines.get(health.systemId);
    };
    if (isCandidate(previous)) return;
    this.#primary = this.servers.find(isCandidate) ?? previous;
    if (this.#primary !== previous) previous?.disconnect();
  }

  #logRole(server: PostgresServerHandle, role: DatabaseServerState['role']): void {
    const before = this.#loggedRoles.get(server);
    this.#loggedRoles.set(server, role);
    const isHealthy = role === 'primary' || role === 'replica';
    if (role === before || (before === undefined && isHealthy)) return;
    const error = role === 'down' ? { error: describeError(server.error) } : {};
    this.#log?.[isHealthy ? 'info' : 'warn']('database server changed role', {
      server: server.name,
      role,
      ...error,
    });
  }
}

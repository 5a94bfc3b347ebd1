import { setTimeout } from 'node:timers/promises';
import { infrastructure } from '../traffic.ts';
import type { World } from '../world.ts';
import { postgresAddress } from './address.ts';
import { RealDatabases } from './databases.ts';
import { Session } from './session.ts';
import type { Message } from './wire.ts';

/**
 * A real PostgreSQL server inside the simulation. Each simulated connection is a real one, and one statement
 * runs at a time, in the seed's order, while virtual time stands still.
 */
export class Lockstep {
  readonly databases: RealDatabases;
  readonly sessions = new Set<Session>();
  /** The responses to health checks, which are most of the traffic and show nothing that a run depends on. */
  readonly healthChecks = new Map<string, Message[]>();

  /** Counts the commits to each database. */
  readonly commits = new Map<string, number>();

  private constructor(url: string) {
    this.databases = new RealDatabases(url);
  }

  static async open(url: string): Promise<Lockstep> {
    const lockstep = new Lockstep(url);
    await lockstep.databases.open();
    return lockstep;
  }

  /** Restores the databases, and listens in `world`. */
  async serve(world: World): Promise<void> {
    await this.databases.restore();
    const process = world.universe.spawn({ name: infrastructure.postgres, env: {} });
    world.universe.network.listen(postgresAddress, {
      process,
      accept: (endpoint) => this.sessions.add(new Session(this, world, endpoint)),
    });
  }

  /** A transaction has ended, so a blocked statement may get its lock now. The longest wait goes first. */
  wake(database: string): void {
    const blocked = [...this.sessions].filter(
      (each) => each.backend?.database === database && each.blockedSinceMs !== undefined,
    );
    for (const session of blocked.sort((a, b) => (a.blockedSinceMs ?? 0) - (b.blockedSinceMs ?? 0)))
      session.retry();
  }

  /**
   * Whether the session waits for itself. Each blocked statement is run once more, to see what it waits
   * for.
   */
  async isDeadlocked(start: Session): Promise<boolean> {
    const reached = new Set([start]);
    for (const session of reached) {
      for (const pid of await session.findBlockers((own, isOver) => this.#observe(own, isOver))) {
        const holder = [...this.sessions].find((each) => each.backend?.pid === pid);
        if (holder === start) return true;
        if (holder?.blockedSinceMs !== undefined) reached.add(holder);
      }
    }
    return false;
  }

  async #observe(pid: number, isOver: () => boolean): Promise<number[]> {
    while (!isOver()) {
      const blockers = await this.databases.blockersOf(pid);
      if (blockers.length > 0) return this.databases.cancel(pid).then(() => blockers);
      await setTimeout(1);
    }
    return [];
  }

  /** Takes the connections back at the end of a run. */
  async release(): Promise<void> {
    await Promise.all([...this.sessions].map((session) => session.close()));
  }

  snapshot(): Promise<void> {
    return this.databases.snapshot();
  }

  close(): Promise<void> {
    return this.databases.close();
  }
}

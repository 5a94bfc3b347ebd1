import { setTimeout } from 'node:timers/promises';
import type { Endpoint } from '../../virtual-node/index.ts';
import type { World } from '../world.ts';
import { RealDatabases } from './databases.ts';
import { PollCache } from './polls.ts';
import { Session } from './session.ts';
import { greeting, readOpening } from './startup.ts';

/**
 * A real PostgreSQL server inside the simulation. Each simulated connection is a real one, and one statement
 * runs at a time, in the seed's order, while virtual time stands still.
 */
export class Lockstep {
  readonly databases: RealDatabases;
  readonly sessions = new Set<Session>();
  /** The simulation started the server, which therefore holds no one's data. */
  readonly isPrivate: boolean;
  readonly #polls = new Map<string, PollCache>();

  private constructor(url: string, isPrivate: boolean) {
    this.databases = new RealDatabases(url);
    this.isPrivate = isPrivate;
  }

  static async open(url: string, isPrivate: boolean): Promise<Lockstep> {
    const lockstep = new Lockstep(url, isPrivate);
    await lockstep.databases.open();
    return lockstep;
  }

  async restore(): Promise<void> {
    await this.databases.restore();
    for (const polls of this.#polls.values()) polls.forget();
  }

  /** Serves a connection. With `database`, the client gets that one whichever it names. */
  accept(world: World, endpoint: Endpoint, database?: string): void {
    const close = (): void => endpoint.close();
    const data = (bytes: Buffer): boolean => {
      const opening = readOpening(bytes);
      // Simulated TLS encrypts nothing.
      if (opening?.type === 'tls') endpoint.write(Buffer.from('S'));
      else if (opening?.type !== 'startup') close();
      else {
        const startup = { ...opening, database: database ?? opening.database };
        this.sessions.add(new Session(this, world, endpoint, startup));
        endpoint.write(greeting(this.databases.parameters));
      }
      return true;
    };
    endpoint.attach({ data, end: close, reset: close });
    endpoint.resume();
  }

  pollsOf(database: string): PollCache {
    const polls = this.#polls.get(database) ?? new PollCache();
    this.#polls.set(database, polls);
    return polls;
  }

  async deliverNotifications(database: string): Promise<void> {
    for (const session of this.sessions) {
      if (session.database === database) await session.deliverNotifications();
    }
  }

  /** A transaction has ended, so a blocked statement may get its lock now. The longest wait goes first. */
  wake(database: string): void {
    const blocked = [...this.sessions].filter(
      (each) => each.database === database && each.blockedSinceMs !== undefined,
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
        const holder = [...this.sessions].find((each) => each.pid === pid);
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

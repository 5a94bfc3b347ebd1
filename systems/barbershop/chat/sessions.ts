import type { ChatUser } from '../user-lookup.ts';
import type { UserChangeRepository } from './changed-users.ts';

interface Connected {
  readonly session: number;
  readonly end: () => void;
}

/**
 * Closes connections when their session ends. A connection stays open after the token that opened it has
 * expired.
 */
export class EndedSessionDisconnector {
  readonly #changedUsers: Pick<UserChangeRepository, 'isCurrent'>;
  readonly #connected = new Map<number, Set<Connected>>();

  constructor(changedUsers: Pick<UserChangeRepository, 'isCurrent'>) {
    this.#changedUsers = changedUsers;
  }

  /** Calls `end` when the session ends. Returns a function that unregisters the connection. */
  add(person: Pick<ChatUser, 'id' | 'session'>, end: () => void): () => void {
    const { id, session } = person;
    const connected = { session, end };
    const ofUser = this.#connected.get(id) ?? new Set();
    this.#connected.set(id, ofUser.add(connected));
    void this.#recheck(person, end);
    return () => {
      ofUser.delete(connected);
      if (ofUser.size === 0 && this.#connected.get(id) === ofUser) this.#connected.delete(id);
    };
  }

  /** Ends the user's connections whose session is older than `current`. */
  changed(userId: number, current: number): void {
    for (const { session, end } of [...(this.#connected.get(userId) ?? [])]) if (session < current) end();
  }

  /** Rechecks the session, which may have ended after authentication but before `add` registered it. */
  async #recheck(person: Pick<ChatUser, 'id' | 'session'>, end: () => void): Promise<void> {
    // While the database is unavailable, all connections stay open.
    if (!(await this.#changedUsers.isCurrent(person).catch(() => true))) end();
  }
}

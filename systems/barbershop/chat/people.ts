import type { ChatUser, UserLookup } from '../user-lookup.ts';
import type { UserCache } from './user-cache/user-cache.ts';

/** Looks users up at authen, and caches each until it changes. */
export class UserDirectory {
  readonly #check: UserLookup;
  readonly #cache: UserCache;

  constructor(check: UserLookup, cache: UserCache) {
    this.#check = check;
    this.#cache = cache;
  }

  async find(id: number): Promise<ChatUser | undefined> {
    return (await this.#cache.get(String(id))) ?? this.fetch(id);
  }

  /** Queries authen. Rejects with `unavailable` if that fails. */
  async fetch(id: number): Promise<ChatUser | undefined> {
    const person = await this.#check(id);
    if (person !== undefined) await this.#cache.set(String(id), person);
    return person;
  }

  /** Queries authen, and falls back to the cache while it is down, so that signed-in users can continue. */
  fetchOrFind(id: number): Promise<ChatUser | undefined> {
    return this.fetch(id).catch(() => this.find(id));
  }

  /** Returns the user of a session, or undefined if the session has ended. */
  async inSession(id: number, session: unknown): Promise<ChatUser | undefined> {
    const known = await this.find(id);
    const person = known?.session === session ? known : await this.fetch(id);
    return person?.session === session ? person : undefined;
  }
}

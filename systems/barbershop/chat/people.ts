import { createClient } from '@connectrpc/connect';
import { HoldfastError } from 'holdfast';
import { keyHeaders, type ServiceContext } from 'holdfast/service';
import { Authen } from '../authen/gen/authen_pb.js';
import { ShopMode } from '../contracts/account-forms.ts';
import { limits } from './limits.ts';
import type { ChatUser } from './person.ts';
import type { UserCache } from './user-cache/user-cache.ts';

/** Undefined for a user that does not exist. Rejects with `unavailable` if the lookup fails. */
export type UserLookup = (id: number) => Promise<ChatUser | undefined>;

/** Looks users up at authen, over gRPC. */
export function createGrpcUserLookup({ calls, env }: Pick<ServiceContext, 'calls' | 'env'>): UserLookup {
  const client = createClient(Authen, calls.transport('authen'));
  const headers = keyHeaders(env.clusterKey);
  return async (id) => {
    try {
      const options = { headers, timeoutMs: limits.checkTimeoutMs };
      const { firstName, lastName, userType, session, shopMode } = await client.check(
        { userId: id },
        options,
      );
      return {
        id,
        firstName,
        lastName,
        userType,
        session,
        shopMode: ShopMode.options.find((mode) => mode === shopMode),
      };
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'not_found') return undefined;
      const text = 'Users cannot be looked up right now: try again in a moment.';
      throw new HoldfastError('unavailable', text, { cause: error, retryAfterMs: 1_000 });
    }
  };
}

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

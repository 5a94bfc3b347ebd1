import { randomInt } from 'node:crypto';
import {
  type Database,
  HoldfastError,
  isOutcomeUnknown,
  type Selectable,
  sql,
  type Transaction,
} from 'holdfast';
import type { Guard } from 'holdfast/transactions';
import type { ShopMode } from '../contracts/account-forms.ts';
import { canonicalUsername } from '../contracts/usernames.ts';
import { noOpDeletionGuard } from '../deletion/unguarded.ts';
import { userLockKey } from '../deletion/wire.ts';
import { BarberRated, UserCreated, UserTypeChanged } from '../events.ts';
import { firstManagedSession } from '../tokens.ts';
import type { UserChangeFeed } from './changes.ts';
import type { SignUpDetails, UserType } from './core/fields.ts';
import { eraseUser, requireAnotherOwner } from './erasure.ts';
import { limits } from './limits.ts';
import type { AuthenTables } from './schema.ts';

export interface User {
  readonly id: number;
  readonly username: string;
  readonly firstName: string;
  readonly lastName: string;
  readonly userType: UserType;
  readonly ratingTenths: number;
  /** 1 if the user cannot sign in. */
  readonly isDisabled: number;
  /** The user's current session number. Tokens with an earlier session number are no longer valid. */
  readonly session: number;
}

export interface UserWithPasswordHash {
  readonly user: User;
  /** The hash of the password. */
  readonly password: string;
}

/** Further work in the transaction that adds a user. If it rejects, the user is not added. */
export type OnUserAdded = (tx: Transaction<AuthenTables>, user: User) => Promise<unknown>;

/** Changes a user, and ends their sessions and links. */
type ChangeUser = (id: number, values: Partial<Selectable<AuthenTables['users']>>) => Promise<void>;

const columns = [
  'id',
  'username',
  'first_name as firstName',
  'last_name as lastName',
  'user_type as userType',
  'rating_tenths as ratingTenths',
  'is_disabled as isDisabled',
  'session',
] as const;

const nextSession = sql<number>`session + 1`;

/** The users in the database. Lookups and listings are served by the read replicas. */
export class UserRepository {
  readonly #database: Database<AuthenTables>;
  readonly #changes: UserChangeFeed;
  readonly #guard: Guard<AuthenTables>;

  constructor(
    database: Database<AuthenTables>,
    changes: UserChangeFeed,
    guard = noOpDeletionGuard(database),
  ) {
    this.#guard = guard;
    this.#database = database;
    this.#changes = changes;
  }

  /** Returns undefined if the username is an account's username or address, also in concurrent sign-ups. */
  async add(user: SignUpDetails, password: string, onAdded?: OnUserAdded): Promise<User | undefined> {
    const { username, firstName, lastName, userType } = user;
    const key = canonicalUsername(username);
    const names = { username, username_key: key, first_name: firstName, last_name: lastName };
    await this.fillKeys();
    // The key has no unique index, so the check and the insert run under the exclusive lock.
    const add = (): Promise<User | undefined> =>
      this.#database.exclusively(async (tx) => {
        const holders = await tx
          .selectFrom('users')
          .select([...columns, 'password'])
          .where('username_key', '=', key)
          .execute();
        // Each hash has a random salt, so a row with this exact hash was written by an earlier attempt of
        // this same sign-up.
        if (holders.length > 0)
          return holders.map(accountIn).find((each) => each.password === password)?.user;

        // An address signs its account in, which a username with the same text would end.
        const addressee = await tx
          .selectFrom('users')
          .select('id')
          .where('email', '=', key)
          .executeTakeFirst();
        if (addressee !== undefined) return undefined;

        const shop = await tx.selectFrom('shop').select('mode').executeTakeFirst();
        const { min, max } = firstManagedSession;
        const session = shop?.mode === 'managed' ? randomInt(min, max) : 0;
        const added = await tx
          .insertInto('users')
          .values({ ...names, password, user_type: userType, session })
          .onConflict((conflict) => conflict.column('username').doNothing())
          .returning(columns)
          .executeTakeFirst();
        const barber = userType === 'employee' ? { firstName, lastName } : undefined;
        if (added === undefined) return undefined;
        await onAdded?.(tx, added);
        await tx.publish(UserCreated, { userId: added.id, userType, barber });
        return added;
      });
    return add().catch((error: unknown) => {
      if (!isOutcomeUnknown(error)) throw error;
      return add().catch(() => Promise.reject(error));
    });
  }

  /**
   * Computes the missing username keys. This cannot be done in SQL, because case folding differs between
   * databases.
   */
  async fillKeys(): Promise<void> {
    const missing = this.#database
      .selectFrom('users')
      .select(['id', 'username'])
      .where('username_key', 'is', null)
      .limit(limits.keysFilledMax);
    for (let rows = await missing.execute(); rows.length > 0; rows = await missing.execute()) {
      const cases = rows.map(({ id, username }) => sql`WHEN ${id} THEN ${canonicalUsername(username)}`);
      const ids = rows.map(({ id }) => id);
      const keys = { username_key: sql<string>`CASE id ${sql.join(cases, sql` `)} END` };
      // The transaction is exclusive, so that instances that start together do not deadlock on these rows.
      await this.#database.exclusively((tx) =>
        tx.updateTable('users').set(keys).where('id', 'in', ids).execute(),
      );
    }
  }

  async find(id: number): Promise<User | undefined> {
    await this.#guard.wait([userLockKey(id)]);
    return this.#database
      .replica()
      .selectFrom('users')
      .select(columns)
      .where('id', '=', id)
      .executeTakeFirst();
  }

  /** Lists active users in id order, starting after the given id. */
  list(after: number, userType?: UserType): Promise<readonly User[]> {
    const all = this.#database
      .replica()
      .selectFrom('users')
      .select(columns)
      .where('id', '>', after)
      .where(sql<boolean>`NOT EXISTS (SELECT 1 FROM deactivations WHERE user_id = users.id)`);
    const chosen =
      userType === undefined ? all : all.where('user_type', '=', userType).where('is_disabled', '=', 0);
    return this.#guard.read(() => chosen.orderBy('id').limit(limits.usersListedMax).execute(), keysOf);
  }

  /** Lists the deletions of a user that are in their grace period, the earliest first. */
  deletionsOf(id: number): Promise<readonly { transactionId: string; erasesAtMs: number }[]> {
    return this.#database
      .selectFrom('deactivations')
      .select(['transaction_id as transactionId', 'erases_at_ms as erasesAtMs'])
      .where('user_id', '=', id)
      .orderBy('erases_at_ms')
      .execute();
  }

  /** Finds the account with exactly this username, or else the only account with the same key. */
  async withPassword(username: string): Promise<UserWithPasswordHash | undefined> {
    const named = this.#database
      .selectFrom('users')
      .select([...columns, 'password'])
      .where((eb) => eb.or({ username, username_key: canonicalUsername(username) }));
    const rows = await this.#guard.read(() => named.execute(), keysOf);
    const row = rows.length === 1 ? rows[0] : rows.find((each) => each.username === username);
    return row && accountIn(row);
  }

  /** An address that exactly one account has verified stands for its username, unless it is a username. */
  async usernameFor(login: string): Promise<string> {
    if (!login.includes('@') || (await this.withPassword(login)) !== undefined) return login;

    const [holder, another] = await this.#database
      .selectFrom('users')
      .select('username')
      .where('email', '=', login.trim().toLowerCase())
      .execute();
    return holder === undefined || another !== undefined ? login : holder.username;
  }

  /** Stores a new hash of the same password, unless the password has changed meanwhile. */
  async rehash({ user: { id }, password }: UserWithPasswordHash, hash: string): Promise<void> {
    await this.#database
      .updateTable('users')
      .set({ password: hash })
      .where((eb) => eb.and({ id, password }))
      .execute();
  }

  /** Ends all sessions and password links. Returns false if the user or their old password is gone. */
  async changePassword({ user: { id }, password }: UserWithPasswordHash, hash: string): Promise<boolean> {
    const changed = await this.#change(
      (tx) =>
        tx
          .updateTable('users')
          .set({ password: hash, session: nextSession })
          .where((eb) => eb.and({ id, password }))
          .returning(columns),
      (tx) => tx.deleteFrom('links').where('user_id', '=', id).where('kind', '=', 'reset').execute(),
    );
    return changed !== undefined;
  }

  endSessions(id: number): Promise<User | undefined> {
    return this.#change((tx) =>
      tx.updateTable('users').set({ session: nextSession }).where('id', '=', id).returning(columns),
    );
  }

  /** Ends all sessions, because their tokens name the old user type. */
  async makeAdmin(username: string): Promise<User | undefined> {
    const account = await this.withPassword(username);
    if (account === undefined) return undefined;
    return this.#change(
      (tx) =>
        tx
          .updateTable('users')
          .set({ user_type: 'admin', session: nextSession })
          .where('id', '=', account.user.id)
          .returning(columns),
      (tx, { id, userType }) => tx.publish(UserTypeChanged, { userId: id, userType }),
    );
  }

  /** Returns undefined unless the user is an employee. */
  rate(id: number, tenths: number): Promise<User | undefined> {
    // A row lock is enough here, because it keeps the events in the same order as the rating updates.
    const transaction = this.#database.transaction().setIsolationLevel('read committed');
    return transaction.execute(async (tx) => {
      const rated = await tx
        .updateTable('users')
        .set({ rating_tenths: tenths })
        .where((eb) => eb.and({ id, user_type: 'employee' }))
        .returning(columns)
        .executeTakeFirst();
      if (rated !== undefined) await tx.publish(BarberRated, { userId: id, ratingTenths: tenths });
      return rated;
    });
  }

  async remove(id: number): Promise<boolean> {
    await this.#guard.wait([userLockKey(id)]);
    const wasThere = await this.#database.exclusively(async (tx) => {
      await requireAnotherOwner(tx, id, this.#guard);
      const isErased = await eraseUser(tx, id);
      if (isErased) await this.#changes.note(tx, id);
      return isErased;
    });
    this.#changes.noted();
    return wasThere;
  }

  /** Runs one transaction that may change several users. */
  async changeAll(
    work: (tx: Transaction<AuthenTables>, change: ChangeUser) => Promise<void>,
  ): Promise<void> {
    await this.#database.exclusively((tx) =>
      work(tx, async (id, values) => {
        const { numUpdatedRows } = await tx
          .updateTable('users')
          .set({ ...values, session: nextSession })
          .where('id', '=', id)
          .executeTakeFirst();
        if (numUpdatedRows === 0n) throw new HoldfastError('not_found', 'User not found.');
        await tx.deleteFrom('links').where('user_id', '=', id).execute();
        await this.#changes.note(tx, id);
      }),
    );
    this.#changes.noted();
  }

  async shopMode(): Promise<ShopMode> {
    const shop = await this.#database.replica().selectFrom('shop').select('mode').executeTakeFirstOrThrow();
    return shop.mode;
  }

  /** Adds an erased user to the change feed. */
  async noteErased(id: number): Promise<void> {
    await this.#database.exclusively((tx) => this.#changes.note(tx, id));
    this.#changes.noted();
  }

  /**
   * Changes user data that other services cache, and adds it to the change feed. They do not cache the
   * rating.
   */
  async #change(
    query: (tx: Transaction<AuthenTables>) => { executeTakeFirst(): Promise<User | undefined> },
    afterwards?: (tx: Transaction<AuthenTables>, user: User) => Promise<unknown>,
  ): Promise<User | undefined> {
    const changed = await this.#database.exclusively(async (tx) => {
      const user = await query(tx).executeTakeFirst();
      if (user === undefined) return undefined;
      await this.#changes.note(tx, user.id);
      await afterwards?.(tx, user);
      return user;
    });
    this.#changes.noted();
    return changed;
  }
}

const keysOf = (users: readonly Pick<User, 'id'>[]): string[] => users.map(({ id }) => userLockKey(id));

const accountIn = ({
  password,
  ...user
}: User & Pick<UserWithPasswordHash, 'password'>): UserWithPasswordHash => ({
  user,
  password,
});

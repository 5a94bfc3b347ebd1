import type { Database, Row, Value } from '../database/database.ts';
import type { Changes } from './changes.ts';
import { type Registration, type UserType, usernameKey } from './core/fields.ts';
import { limits } from './limits.ts';

export interface User {
  readonly id: number;
  readonly username: string;
  readonly firstName: string;
  readonly lastName: string;
  readonly userType: UserType;
  readonly ratingTenths: number;
  /** Tokens of an earlier one count no more. */
  readonly session: number;
}

export interface Account {
  readonly user: User;
  /** Its hash. */
  readonly password: string;
}

const columns = 'id, username, first_name, last_name, user_type, rating_tenths, session';

/** The users in the database. */
export class Users {
  readonly #database: Database;
  readonly #changes: Changes;

  constructor(database: Database, changes: Changes) {
    this.#database = database;
    this.#changes = changes;
  }

  /** Returns undefined if an account has the same username key, also when sign-ups are concurrent. */
  async add(user: Registration, passwordHash: string): Promise<User | undefined> {
    const insert =
      'INSERT INTO users (username, username_key, password, first_name, last_name, user_type) ' +
      `VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (username) DO NOTHING RETURNING ${columns}`;
    const { username, firstName, lastName, userType } = user;
    const key = usernameKey(username);
    await this.fillKeys();
    // The key has no unique index, so the check and the insert run under the exclusive lock.
    return this.#database.exclusively(function* () {
      const taken = yield { sql: 'SELECT id FROM users WHERE username_key = $1', values: [key] };
      if (taken.length > 0) return undefined;
      const values = [username, key, passwordHash, firstName, lastName, userType];
      const [row] = yield { sql: insert, values };
      return row && userIn(row);
    });
  }

  /** Computes the missing username keys. SQL cannot: its case folding differs between databases. */
  async fillKeys(): Promise<void> {
    const select = 'SELECT id, username FROM users WHERE username_key IS NULL LIMIT $1';
    for (;;) {
      const rows = await this.#database.query(select, limits.keysFilledMax);
      if (rows.length === 0) return;
      const cases = rows.map((_, index) => `WHEN $${2 * index + 1} THEN $${2 * index + 2}`).join(' ');
      const ids = rows.map((_, index) => `$${2 * index + 1}`).join(', ');
      const sql = `UPDATE users SET username_key = CASE id ${cases} END WHERE id IN (${ids})`;
      const values = rows.flatMap(({ id, username }) => [Number(id), usernameKey(String(username))]);
      // Exclusive, so that instances that start together do not deadlock on these rows.
      await this.#database.exclusively(function* () {
        yield { sql, values };
      });
    }
  }

  find(id: number): Promise<User | undefined> {
    return this.#one(`SELECT ${columns} FROM users WHERE id = $1`, id);
  }

  /** Finds the account with exactly this username, or else the only account with the same key. */
  async withPassword(username: string): Promise<Account | undefined> {
    const select = `SELECT ${columns}, password FROM users WHERE username = $1 OR username_key = $2`;
    const rows = await this.#database.query(select, username, usernameKey(username));
    const row = rows.length === 1 ? rows[0] : rows.find((each) => each.username === username);
    return row && { user: userIn(row), password: String(row.password) };
  }

  /** The same password, hashed anew. Not when it was changed meanwhile. */
  async rehash({ user, password }: Account, anew: string): Promise<void> {
    const update = 'UPDATE users SET password = $1 WHERE id = $2 AND password = $3';
    await this.#database.query(update, anew, user.id, password);
  }

  /** Ends all sessions. False when the user is gone, or the password is another one by now. */
  async changePassword({ user, password }: Account, anew: string): Promise<boolean> {
    const update = 'UPDATE users SET password = $1, session = session + 1 WHERE id = $2 AND password = $3';
    return (await this.#change(update, anew, user.id, password)) !== undefined;
  }

  endSessions(id: number): Promise<User | undefined> {
    return this.#change('UPDATE users SET session = session + 1 WHERE id = $1', id);
  }

  /** Sessions that began before do not know of it: they end. */
  async makeAdmin(username: string): Promise<User | undefined> {
    const account = await this.withPassword(username);
    const update = "UPDATE users SET user_type = 'admin', session = session + 1 WHERE id = $1";
    return account && this.#change(update, account.user.id);
  }

  /** Only of an employee. */
  rate(id: number, tenths: number): Promise<User | undefined> {
    const update = "UPDATE users SET rating_tenths = $1 WHERE id = $2 AND user_type = 'employee'";
    return this.#one(`${update} RETURNING ${columns}`, tenths, id);
  }

  async remove(id: number): Promise<boolean> {
    return (await this.#change('DELETE FROM users WHERE id = $1', id)) !== undefined;
  }

  /** By id, from after the given one. */
  async list(after: number, userType?: UserType): Promise<readonly User[]> {
    const where = userType === undefined ? 'id > $1' : 'user_type = $3 AND id > $1';
    const select = `SELECT ${columns} FROM users WHERE ${where} ORDER BY id LIMIT $2`;
    const values = userType === undefined ? [] : [userType];
    return (await this.#database.query(select, after, limits.usersListedMax, ...values)).map(userIn);
  }

  /**
   * Whatever others keep of a user changes here, and the session with it: they hear of it. The rating is
   * nothing that they keep.
   */
  async #change(sql: string, ...values: readonly Value[]): Promise<User | undefined> {
    const changes = this.#changes;
    const changed = await this.#database.exclusively(function* () {
      const [row] = yield { sql: `${sql} RETURNING ${columns}`, values };
      if (row !== undefined) yield changes.noteOf(Number(row.id));
      return row && userIn(row);
    });
    changes.noted();
    return changed;
  }

  async #one(...asked: Parameters<Database['query']>): Promise<User | undefined> {
    const [row] = await this.#database.query(...asked);
    return row === undefined ? undefined : userIn(row);
  }
}

function userIn(row: Row): User {
  return {
    id: Number(row.id),
    username: String(row.username),
    firstName: String(row.first_name),
    lastName: String(row.last_name),
    userType: row.user_type as UserType,
    ratingTenths: Number(row.rating_tenths),
    session: Number(row.session),
  };
}

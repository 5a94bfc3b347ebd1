import type { Kysely } from 'kysely';
import type { Clock } from '../../foundation/host/index.ts';
import { must } from '../../foundation/std/index.ts';
import { type TokenContent, TokenIssuer } from './issuer.ts';
import { isKeyRotationDue, keyRetentionCutoffMs, sortActiveSigningKeyFirst } from './key-order.ts';
import { createSigningKey, exportSigningKey, importSigningKey, KeySet, type PublicKeys } from './keys.ts';

// biome-ignore lint/suspicious/noExplicitAny: the database has the tables of any service.
type Queries = Kysely<any>;

/** The part of a service's database that keys need. */
export type SigningKeyDatabase = Pick<Queries, 'selectFrom'> & {
  exclusively<T>(work: (tx: Queries) => Promise<T>): Promise<T>;
  migrate(owner: string, migrations: readonly string[]): Promise<void>;
};

export interface SigningKeysOptions {
  readonly issuer: string;
  /** An existing table: `(id TEXT PRIMARY KEY, secret TEXT NOT NULL, created_at_ms BIGINT NOT NULL)`. */
  readonly table: string;
  /** The longest lifetime of a token. A key is published until its tokens have expired. */
  readonly lifetimeMs: number;
  /** The context's `restoreId`. The keys are replaced once for each value. */
  readonly restoreId?: string | undefined;
}

interface StoredKey {
  readonly secret: string;
  readonly createdAtMs: number;
}

/** The rotating keys of an issuer, which its instances share in their database. `Tokens` wraps it. */
export class SigningKeys {
  readonly #database: SigningKeyDatabase;
  readonly #clock: Clock;
  readonly #options: SigningKeysOptions;
  #keys: KeySet | undefined;
  #issuer: TokenIssuer | undefined;

  static async open(
    database: SigningKeyDatabase,
    clock: Clock,
    options: SigningKeysOptions,
  ): Promise<SigningKeys> {
    // Restored data assigns its users' ids again, so an earlier token could open another user's account.
    const { issuer, table, restoreId } = options;
    if (restoreId)
      await database.migrate(`holdfast/identity/${issuer}/${restoreId}`, [`DELETE FROM ${table}`]);

    const keys = new SigningKeys(database, clock, options);
    await keys.refresh();
    return keys;
  }

  private constructor(database: SigningKeyDatabase, clock: Clock, options: SigningKeysOptions) {
    this.#database = database;
    this.#clock = clock;
    this.#options = options;
  }

  get publicKeys(): PublicKeys {
    return must(this.#keys, 'keys once it is open').publicKeys;
  }

  issue(content: TokenContent): Promise<string> {
    return must(this.#issuer, 'an issuer once it is open').issue(content);
  }

  /**
   * Loads the keys that other instances have created, and creates the next key when rotation is due. Call it
   * every minute.
   */
  async refresh(): Promise<void> {
    const nowMs = Math.round(this.#clock.wallMs());
    let stored = await this.#storedIn(this.#database);
    if (isKeyRotationDue(stored, nowMs)) stored = await this.#addNext(nowMs);
    const [first, ...others] = await Promise.all(
      sortActiveSigningKeyFirst(stored, nowMs).map(({ secret }) => importSigningKey(secret)),
    );
    this.#keys = new KeySet([must(first, 'a key'), ...others], stored.length);
    this.#issuer = new TokenIssuer(this.#options.issuer, this.#keys, this.#clock);
  }

  async #addNext(nowMs: number): Promise<readonly StoredKey[]> {
    const { table, lifetimeMs } = this.#options;
    const next = await createSigningKey();
    const secret = await exportSigningKey(next);
    return this.#database.exclusively(async (tx) => {
      // Checks again under the lock, because another instance may have created the key first.
      const before = await this.#storedIn(tx);
      if (!isKeyRotationDue(before, nowMs)) return before;
      await tx
        .deleteFrom(table)
        .where('created_at_ms', '<', keyRetentionCutoffMs(before, nowMs, lifetimeMs))
        .execute();
      await tx.insertInto(table).values({ id: next.id, secret, created_at_ms: nowMs }).execute();
      return this.#storedIn(tx);
    });
  }

  #storedIn(database: Pick<Queries, 'selectFrom'>): Promise<readonly StoredKey[]> {
    // A one-word alias is unaffected by a Kysely plugin that changes the case of names.
    const rows = database.selectFrom(this.#options.table).select(['secret', 'created_at_ms as created']);
    return rows
      .execute()
      .then((all) => all.map(({ secret, created }) => ({ secret, createdAtMs: created })));
  }
}

import type { Database } from 'holdfast/database';
import type { Clock } from 'holdfast/host';
import {
  createSigningKey,
  exportSigningKey,
  importSigningKey,
  KeySet,
  type PublicKeys,
  type TokenContent,
  TokenIssuer,
} from 'holdfast/identity';
import { must } from 'holdfast/std';
import { issuerName } from '../tokens.ts';
import { isKeyDue, keysInOrder, keysKeptFromMs } from './core/key-order.ts';
import type { Tables } from './schema.ts';

interface StoredKey {
  readonly secret: string;
  readonly createdAtMs: number;
}

/** The keys that tokens are signed with. All instances have the same, from their database. */
export class SigningKeys {
  readonly #database: Database<Tables>;
  readonly #clock: Clock;
  #keys: KeySet | undefined;
  #issuer: TokenIssuer | undefined;

  static async open(database: Database<Tables>, clock: Clock): Promise<SigningKeys> {
    const keys = new SigningKeys(database, clock);
    await keys.refresh();
    return keys;
  }

  private constructor(database: Database<Tables>, clock: Clock) {
    this.#database = database;
    this.#clock = clock;
  }

  get publicKeys(): PublicKeys {
    return must(this.#keys, 'keys once it is open').publicKeys;
  }

  issue(content: TokenContent): Promise<string> {
    return must(this.#issuer, 'an issuer once it is open').issue(content);
  }

  /** Takes over what other instances have made, and makes the next key when it is due. */
  async refresh(): Promise<void> {
    const nowMs = Math.round(this.#clock.wallMs());
    let stored = await storedIn(this.#database);
    if (isKeyDue(stored, nowMs)) stored = await this.#addNext(nowMs);
    const [first, ...others] = await Promise.all(
      keysInOrder(stored, nowMs).map(({ secret }) => importSigningKey(secret)),
    );
    this.#keys = new KeySet([must(first, 'a key'), ...others], stored.length);
    this.#issuer = new TokenIssuer(issuerName, this.#keys, this.#clock);
  }

  async #addNext(nowMs: number): Promise<readonly StoredKey[]> {
    const next = await createSigningKey();
    const secret = await exportSigningKey(next);
    return this.#database.exclusively(async (tx) => {
      // Another instance may have been quicker.
      const before = await storedIn(tx);
      if (!isKeyDue(before, nowMs)) return before;
      await tx
        .deleteFrom('signing_keys')
        .where('created_at_ms', '<', keysKeptFromMs(before, nowMs))
        .execute();
      await tx.insertInto('signing_keys').values({ id: next.id, secret, created_at_ms: nowMs }).execute();
      return storedIn(tx);
    });
  }
}

function storedIn(database: Pick<Database<Tables>, 'selectFrom'>): Promise<readonly StoredKey[]> {
  return database.selectFrom('signing_keys').select(['secret', 'created_at_ms as createdAtMs']).execute();
}

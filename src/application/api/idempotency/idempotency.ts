import { hash } from 'node:crypto';
import { sql } from 'kysely';
import type { Timer } from '../../../foundation/host/index.ts';
import { HoldfastError, must } from '../../../foundation/std/index.ts';
import type { AnyTables, Database, Migrations, Transaction } from '../../../storage/database/index.ts';
import type { EndpointResponse, ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { inLazyTransaction } from './lazy-transaction.ts';

const migrations: Migrations = [
  [
    `CREATE TABLE holdfast_idempotency (service TEXT NOT NULL, id TEXT NOT NULL, fingerprint TEXT NOT NULL,
      created BIGINT NOT NULL, response TEXT, PRIMARY KEY (service, id))`,
    'CREATE INDEX holdfast_idempotency_created ON holdfast_idempotency (service, created)',
  ],
];

/** One request to an operation that has an idempotency key. Keys of different users do not collide. */
interface KeyedRequest {
  readonly operation: string;
  readonly user: string | undefined;
  readonly key: unknown;
  readonly input: unknown;
}

type Tx = Transaction<AnyTables>;
type Work = (own: { readonly tx: Tx; readonly idempotencyKey: string }) => Promise<EndpointResponse>;

/** Returns the response for a declared failure, and rejects for any other error. */
type Failed = (error: unknown) => Promise<EndpointResponse>;

interface Entry extends KeyedRequest {
  readonly id: string;
  readonly fingerprint: string;
  /** The key for the calls that the handler makes. */
  readonly idempotencyKey: string;
}

/** Stores the response for each idempotency key, in the transaction that produces it. */
export class IdempotencyStore {
  readonly #service: string;
  readonly #context: ServiceContext;
  readonly #database: Database<AnyTables>;
  readonly #retentionMs: number;
  #timer: Timer | undefined;

  static async open(
    service: string,
    context: ServiceContext,
    retentionMs: number,
  ): Promise<IdempotencyStore> {
    await context.database.migrate('holdfast/api', migrations);
    return new IdempotencyStore(service, context, retentionMs);
  }

  private constructor(service: string, context: ServiceContext, retentionMs: number) {
    this.#service = service;
    this.#context = context;
    this.#database = context.database;
    this.#retentionMs = retentionMs;
    this.#sweepLater();
  }

  /**
   * Runs `work` in a transaction unless the key has a response. Rejects with `already_exists` if its input
   * was different.
   */
  byInput(request: KeyedRequest, work: Work, failed: Failed): Promise<EndpointResponse> {
    const entry = this.#entryOf(request);
    const { idempotencyKey } = entry;
    return this.#once(entry, (tx) => work({ tx, idempotencyKey })).catch((error: unknown) =>
      this.#storeFailure(entry, failed(error)),
    );
  }

  /**
   * Like `byInput`, except that the key is optional, and the transaction begins when `work` first uses it.
   */
  async byHeader(request: KeyedRequest, work: Work, failed: Failed): Promise<EndpointResponse> {
    const database = this.#database;
    if (request.key === undefined) {
      const idempotencyKey = Buffer.from(this.#context.host.random.bytes(24)).toString('base64url');
      const unkeyed = (tx: Tx) => work({ tx, idempotencyKey });
      return inLazyTransaction(database, async () => {}, unkeyed).catch(failed);
    }
    // The IETF draft writes the key in quotes.
    const key = String(request.key).replace(/^"(.*)"$/, '$1');
    if (request.user === undefined && key.length < limits.anonymousKeyLengthMin) {
      const text = `Without a user, Idempotency-Key needs ${limits.anonymousKeyLengthMin} characters`;
      throw new HoldfastError('invalid_argument', `${text}: send a random UUID.`);
    }
    const entry = this.#entryOf({ ...request, key });
    let replay = await this.#stored(database, entry);
    if (replay !== undefined) return database.settled().then(() => replay as EndpointResponse);
    const claim = async (tx: Tx): Promise<void> => {
      replay = await this.#claim(tx, entry);
      if (replay !== undefined) throw new Error('A duplicate of this request has been executed meanwhile.');
    };
    const { idempotencyKey } = entry;
    return inLazyTransaction(database, claim, async (tx) =>
      this.#store(tx, entry, await work({ tx, idempotencyKey })),
    ).catch((error: unknown) => replay ?? this.#storeFailure(entry, failed(error)));
  }

  #entryOf(request: KeyedRequest): Entry {
    const { operation, user, key, input } = request;
    const isKey = (typeof key === 'string' && key !== '') || Number.isFinite(key);
    if (!isKey || String(key).length > limits.idempotencyKeyLengthMax) {
      const text = `The idempotency key must have 1 to ${limits.idempotencyKeyLengthMax} characters.`;
      throw new HoldfastError('invalid_argument', text);
    }
    const id = JSON.stringify([operation, user, String(key)]);
    const idempotencyKey = hash('sha256', this.#service + id, 'base64url');
    return { ...request, id, fingerprint: fingerprintOf(input), idempotencyKey };
  }

  #once(entry: Entry, work: (tx: Tx) => Promise<EndpointResponse>): Promise<EndpointResponse> {
    return this.#database
      .transaction()
      .execute(async (tx) => (await this.#claim(tx, entry)) ?? this.#store(tx, entry, await work(tx)));
  }

  /** A failure is stored too. Otherwise a delayed duplicate could succeed after the caller has seen it. */
  async #storeFailure(entry: Entry, failure: Promise<EndpointResponse>): Promise<EndpointResponse> {
    const response = await failure;
    return this.#once(entry, async () => response);
  }

  /** Returns the key's response if it has one. Inserting first makes a concurrent duplicate wait here. */
  async #claim(tx: Tx, entry: Entry): Promise<EndpointResponse | undefined> {
    const inserted = await sql`${this.#insert(entry, null)} DO NOTHING`.execute(tx.withoutPlugins());
    if (inserted.numAffectedRows === 1n) return undefined;
    return must(await this.#stored(tx, entry), 'the row that conflicted');
  }

  async #store(tx: Tx, entry: Entry, response: EndpointResponse): Promise<EndpointResponse> {
    // A cookie may hold a session, which must not be replayed to another client that knows the key.
    const { 'set-cookie': _cookies, ...headers } = response.headers ?? {};
    const kept = entry.user === undefined && response.headers ? { ...response, headers } : response;
    // Unlike an UPDATE, this takes no predicate lock that other keys could conflict with.
    const insert = this.#insert(entry, JSON.stringify(kept));
    await sql`${insert} DO UPDATE SET response = excluded.response`.execute(tx.withoutPlugins());
    return response;
  }

  #insert({ id, fingerprint }: Entry, response: string | null) {
    const created = Math.floor(this.#context.host.clock.wallMs());
    return sql`
      INSERT INTO holdfast_idempotency (service, id, fingerprint, created, response)
      VALUES (${this.#service}, ${id}, ${fingerprint}, ${created}, ${response}) ON CONFLICT (service, id)`;
  }

  async #stored(from: Tx | Database<AnyTables>, entry: Entry): Promise<EndpointResponse | undefined> {
    const { rows } = await sql<{ fingerprint: string; response: string }>`
      SELECT fingerprint, response FROM holdfast_idempotency
      WHERE service = ${this.#service} AND id = ${entry.id}`.execute(from.withoutPlugins());
    const [stored] = rows;
    if (stored === undefined) return undefined;
    if (stored.fingerprint === entry.fingerprint) return JSON.parse(stored.response) as EndpointResponse;
    const key = JSON.stringify(entry.key);
    const text = `The idempotency key ${key} was used with another input: use a new key.`;
    throw new HoldfastError('already_exists', text);
  }

  close(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #sweepLater(): void {
    const { host, log } = this.#context;
    this.#timer = host.clock.setTimer(Math.min(limits.sweepMs, this.#retentionMs), async () => {
      await this.#sweep().catch((error: unknown) => log.warn({ status: 'keys not expired', error }));
      if (this.#timer !== undefined) this.#sweepLater();
    });
  }

  async #sweep(): Promise<void> {
    const beforeMs = Math.floor(this.#context.host.clock.wallMs() - this.#retentionMs);
    const remove = sql`DELETE FROM holdfast_idempotency WHERE service = ${this.#service} AND id IN (
      SELECT id FROM holdfast_idempotency WHERE service = ${this.#service} AND created < ${beforeMs}
      LIMIT ${limits.sweepRowsMax})`;
    while (this.#timer !== undefined) {
      const { numAffectedRows = 0n } = await remove.execute(this.#database);
      if (numAffectedRows < limits.sweepRowsMax) return;
    }
  }
}

/** The order of fields makes no difference. */
function fingerprintOf(input: unknown): string {
  const text = JSON.stringify(input ?? null, (_name, value: unknown) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  return hash('sha256', text, 'base64url');
}

import { createHash } from 'node:crypto';
import { sql } from 'kysely';
import type { Timer } from '../../foundation/host/index.ts';
import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { AnyTables, Database, Migrations, Transaction } from '../../storage/database/index.ts';
import type { EndpointResponse, ServiceContext } from '../service/index.ts';
import { limits } from './limits.ts';

const migrations: Migrations = [
  [
    `CREATE TABLE holdfast_idempotency (service TEXT NOT NULL, id TEXT NOT NULL, fingerprint TEXT NOT NULL,
      created BIGINT NOT NULL, response TEXT, PRIMARY KEY (service, id))`,
    'CREATE INDEX holdfast_idempotency_created ON holdfast_idempotency (service, created)',
  ],
];

/** One request to an operation that has an idempotency key. Keys of different users do not collide. */
export interface KeyedRequest {
  readonly operation: string;
  readonly user: string | undefined;
  readonly key: unknown;
  readonly input: unknown;
}

type Work = (tx: Transaction<AnyTables>) => Promise<EndpointResponse>;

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

  /** Runs `work` unless the key has a response. Rejects with `already_exists` if its input was different. */
  once({ operation, user, key, input }: KeyedRequest, work: Work): Promise<EndpointResponse> {
    const isKey = (typeof key === 'string' && key !== '') || Number.isFinite(key);
    if (!isKey || String(key).length > limits.idempotencyKeyLengthMax) {
      const text = `The idempotency key must have 1 to ${limits.idempotencyKeyLengthMax} characters.`;
      throw new HoldfastError('invalid_argument', text);
    }
    const service = this.#service;
    const id = JSON.stringify([operation, user, String(key)]);
    const fingerprint = fingerprintOf(input);
    const created = Math.floor(this.#context.host.clock.wallMs());
    const insert = (response: string | null) => sql`
      INSERT INTO holdfast_idempotency (service, id, fingerprint, created, response)
      VALUES (${service}, ${id}, ${fingerprint}, ${created}, ${response}) ON CONFLICT (service, id)`;
    return this.#database.transaction().execute(async (tx) => {
      const plain = tx.withoutPlugins();
      // Inserting first makes a concurrent duplicate wait here, before its handler runs.
      if ((await sql`${insert(null)} DO NOTHING`.execute(plain)).numAffectedRows === 1n) {
        const response = await work(tx);
        // Unlike an UPDATE, this takes no predicate lock that other keys could conflict with.
        await sql`${insert(JSON.stringify(response))} DO UPDATE SET response = excluded.response`.execute(
          plain,
        );
        return response;
      }
      const { rows } = await sql<{ fingerprint: string; response: string }>`
        SELECT fingerprint, response FROM holdfast_idempotency
        WHERE service = ${service} AND id = ${id}`.execute(plain);
      const stored = must(rows[0], 'the row that conflicted');
      if (stored.fingerprint === fingerprint) return JSON.parse(stored.response) as EndpointResponse;
      const text = `The idempotency key ${JSON.stringify(key)} was used with another input: use a new key.`;
      throw new HoldfastError('already_exists', text);
    });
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
  return createHash('sha256').update(text).digest('base64url');
}

import { createHash } from 'node:crypto';
import { type Database, isOutcomeUnknown, sql } from 'holdfast';
import type { Clock } from 'holdfast/host';
import { Refusal } from '../contracts/refusals.ts';
import { canonicalUsername } from '../contracts/usernames.ts';
import { errorOfRefusal } from '../responses.ts';
import { limits } from './limits.ts';
import type { AuthenTables } from './schema.ts';

type Row = AuthenTables['sign_in_attempts'];

interface Subject {
  readonly key: string;
  readonly account: string | null;
  readonly countMax: number;
}

/**
 * Counts failed sign-ins across all instances. An attempt is counted before its password is checked, so that
 * concurrent attempts cannot bypass the limit, and is subtracted again unless it fails. Attempts on unknown
 * accounts count too. If a failover leaves a write unconfirmed, the count errs high: an increment is retried,
 * and a decrement is not.
 */
export class SignInAttemptLimiter {
  readonly #database: Database<AuthenTables>;
  readonly #clock: Clock;

  constructor(database: Database<AuthenTables>, clock: Clock) {
    this.#database = database;
    this.#clock = clock;
  }

  /** Counts an attempt. Rejects with `resource_exhausted` if there were too many. */
  async begin(username: string, address: string): Promise<void> {
    const subjects = subjectsOf(username, address);
    // Check the limits first, so that a refused attempt adds no rows.
    const keys = subjects.map(({ key }) => key);
    const rows = await this.#database
      .selectFrom('sign_in_attempts')
      .selectAll()
      .where('subject', 'in', keys)
      .execute();
    this.#refuseOver(rows, subjects, 0);
    const counted = await this.#count(subjects, 1).catch((error: unknown) => {
      if (!isOutcomeUnknown(error)) throw error;
      return this.#count(subjects, 1);
    });
    try {
      this.#refuseOver(counted, subjects, 1);
    } catch (error) {
      // The password is never checked, so the attempt does not count as a failure.
      await this.takeBack(username, address);
      throw error;
    }
  }

  async takeBack(username: string, address: string): Promise<void> {
    await this.#count(subjectsOf(username, address), -1).catch((error: unknown) => {
      if (!isOutcomeUnknown(error)) throw error;
    });
  }

  /** Forgets the failed attempts on an account, from every address. */
  async clear(username: string): Promise<void> {
    await this.#database
      .deleteFrom('sign_in_attempts')
      .where('account', '=', accountKeyOf(username))
      .execute();
  }

  async removeOld(): Promise<void> {
    await this.#database.deleteFrom('sign_in_attempts').where('ends_at_ms', '<=', this.#nowMs).execute();
  }

  #count(subjects: readonly Subject[], change: 1 | -1): Promise<readonly Row[]> {
    const nowMs = this.#nowMs;
    const first = { count: Math.max(change, 0), ends_at_ms: nowMs + limits.attemptsWindowMs };
    const isOver = sql`sign_in_attempts.ends_at_ms <= ${nowMs}`;
    // The sum can be negative, if the attempt being subtracted was counted in the previous window.
    const sum = sql`sign_in_attempts.count + ${change}`;
    return this.#database
      .insertInto('sign_in_attempts')
      .values(subjects.map(({ key, account }) => ({ subject: key, account, ...first })))
      .onConflict((conflict) =>
        conflict.column('subject').doUpdateSet({
          count: sql`CASE WHEN ${isOver} THEN excluded.count WHEN ${sum} < 0 THEN 0 ELSE ${sum} END`,
          ends_at_ms: sql`CASE WHEN ${isOver} THEN excluded.ends_at_ms ELSE sign_in_attempts.ends_at_ms END`,
        }),
      )
      .returningAll()
      .execute();
  }

  #refuseOver(rows: readonly Row[], subjects: readonly Subject[], own: number): void {
    for (const { subject, count, ends_at_ms: endsAtMs } of rows) {
      const leftMs = endsAtMs - this.#nowMs;
      const countMax = subjects.find(({ key }) => key === subject)?.countMax ?? 0;
      if (leftMs <= 0 || count - own < countMax) continue;
      throw errorOfRefusal(new Refusal('too_many_attempts', Math.ceil(leftMs / 60_000)), {
        retryAfterMs: leftMs,
      });
    }
  }

  get #nowMs(): number {
    return Math.round(this.#clock.wallMs());
  }
}

/** Every spelling of a username reaches the same account, so all share one count. */
const accountKeyOf = (username: string): string => digest('account', canonicalUsername(username));

/** Returns the rows in a fixed order, so that PostgreSQL cannot deadlock on them. */
function subjectsOf(username: string, address: string): readonly Subject[] {
  const account = accountKeyOf(username);
  const subjects = [
    {
      key: digest('both', address, canonicalUsername(username)),
      account,
      countMax: limits.attemptsAtAccountMax,
    },
    { key: digest('address', address), account: null, countMax: limits.attemptsOfAddressMax },
    { key: account, account, countMax: limits.attemptsOnAccountMax },
  ];
  return subjects.sort((a, b) => (a.key < b.key ? -1 : 1));
}

/**
 * Hashes the account name, the address or both, by which attempts are counted. Only the digest is stored,
 * because users sometimes type a password into the name field.
 */
function digest(...parts: readonly string[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('base64url');
}

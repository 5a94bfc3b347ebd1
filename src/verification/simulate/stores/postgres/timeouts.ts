export type PostgresTimeoutName =
  'statement_timeout' | 'lock_timeout' | 'idle_in_transaction_session_timeout';

export interface PostgresTimeoutChange {
  readonly name: PostgresTimeoutName;
  readonly ms: number;
  /** Whether it comes from `SET LOCAL`, and so lasts until the end of the transaction. */
  readonly isLocal: boolean;
}

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, min: 60_000, h: 3_600_000 };

export const isPostgresTimeoutName = (name: string): name is PostgresTimeoutName =>
  /^(statement|lock|idle_in_transaction_session)_timeout$/.test(name);

/** Reads a value such as `500` or `4s`. */
export function parsePostgresTimeoutMs(text: string): number {
  const [, count = 0, unit = ''] = /(\d+) ?(\w*)/.exec(text) ?? [];
  return Number(count) * (unitMs[unit] ?? 1);
}

/** The timeouts of one session. They run on virtual time, so the server does not know them. */
export class PostgresSessionTimeouts {
  readonly #ofSession = new Map<PostgresTimeoutName, number>();
  readonly #ofTransaction = new Map<PostgresTimeoutName, number>();

  set({ name, ms, isLocal }: PostgresTimeoutChange): void {
    const timeouts = isLocal ? this.#ofTransaction : this.#ofSession;
    timeouts.set(name, ms);
  }

  /** Returns 0 for a timeout that is off. */
  get(name: PostgresTimeoutName): number {
    return this.#ofTransaction.get(name) ?? this.#ofSession.get(name) ?? 0;
  }

  endTransaction(): void {
    this.#ofTransaction.clear();
  }
}

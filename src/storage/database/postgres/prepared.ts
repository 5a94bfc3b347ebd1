import type { Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import { classifyStatement } from '../operation.ts';
import { PreparedStatement } from './prepared-statement.ts';

/**
 * The prepared statements of one service on one connection. They expire, because a query plan made while a
 * table was small would otherwise stay in use as the table grows.
 */
export class PreparedStatements {
  readonly #clock: Clock;
  readonly #prefix: string;
  readonly #byText = new Map<string, PreparedStatement>();
  #discarded: string[] = [];
  #count = 0;
  #length = 0;
  #expiresAtMs = 0;

  constructor(clock: Clock, prefix: string) {
    this.#prefix = prefix;
    this.#clock = clock;
  }

  get(text: string): PreparedStatement | undefined {
    return this.#byText.get(text);
  }

  /**
   * Registers a new prepared statement. Returns undefined if the text is too long, or is a utility statement
   * other than BEGIN.
   */
  add(text: string): PreparedStatement | undefined {
    const { name, kind } = classifyStatement(text);
    const isUtilityStatement = kind === 'other' && name !== 'BEGIN';
    if (isUtilityStatement || text.length > limits.preparedLengthMax / 10) return undefined;
    const prepared = new PreparedStatement(`${this.#prefix}_${this.#count++}`, text);
    this.#byText.set(text, prepared);
    this.#length += text.length;
    return prepared;
  }

  discard(prepared: PreparedStatement): void {
    if (this.#byText.get(prepared.text) !== prepared) return;
    this.#byText.delete(prepared.text);
    this.#discarded.push(prepared.name);
  }

  /** Returns the names of the statements to close on the server. */
  expire(): readonly string[] {
    const isFull = this.#byText.size >= limits.preparedMax || this.#length > limits.preparedLengthMax;
    if (isFull || this.#clock.nowMs() >= this.#expiresAtMs) {
      for (const prepared of this.#byText.values()) this.discard(prepared);
      this.#length = 0;
      this.#expiresAtMs = this.#clock.nowMs() + limits.preparedMs;
    }
    const names = this.#discarded;
    if (names.length > 0) this.#discarded = [];
    return names;
  }
}

import type { Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import { operationOf } from '../operation.ts';
import type { Columns } from './columns.ts';

export interface Prepared {
  readonly name: string;
  readonly text: string;
  /** The columns of the result. They are set once the statement has succeeded, and so exists. */
  columns?: Columns;
}

/** The server would evaluate these literals once, when it parses the statement. */
const relativeTime = /'\s*(now|today|tomorrow|yesterday)/i;

/**
 * The named statements of one connection. The server replans them after a schema change, but keeps the types
 * of their parameters, and keeps a plan that it made for a smaller table. So they are discarded often.
 */
export class PreparedStatements {
  readonly #clock: Clock;
  readonly #byText = new Map<string, Prepared>();
  #discarded: string[] = [];
  #count = 0;
  #length = 0;
  #expiresAtMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get(text: string): Prepared | undefined {
    const prepared = this.#byText.get(text);
    return prepared?.columns === undefined ? undefined : prepared;
  }

  /** Returns undefined if the statement is unsuitable, or is being prepared. */
  add(text: string): Prepared | undefined {
    const { name, kind } = operationOf(text);
    if (this.#byText.has(text) || (kind === 'other' && name !== 'BEGIN')) return undefined;
    if (text.length > limits.preparedLengthMax / 10 || relativeTime.test(text)) return undefined;
    const prepared = { name: `holdfast_${this.#count++}`, text };
    this.#byText.set(text, prepared);
    this.#length += text.length;
    return prepared;
  }

  discard(prepared: Prepared): void {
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

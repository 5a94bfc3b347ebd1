import type { Damage } from '../index.ts';

/**
 * A record of a journal's appends that survives crashes. Recovery must replay every record that was reported
 * durable, and only appended records, in order, each once.
 */
export class JournalAppendHistory {
  /** The record appended at each position. The last ones may or may not have survived. */
  #appended: string[] = [];
  #durable = 0;
  /** Whether the disk may corrupt bytes. Records may then be lost, but the loss must be reported. */
  readonly #rots: boolean;

  constructor(options: { readonly rots: boolean }) {
    this.#rots = options.rots;
  }

  get length(): number {
    return this.#appended.length;
  }

  get durable(): number {
    return this.#durable;
  }

  /** Returns all records before a position, for a snapshot. */
  before(position: number): readonly string[] {
    return this.#appended.slice(0, position);
  }

  append(label: string): number {
    return this.#appended.push(label) - 1;
  }

  /** Records an acknowledgement. Returns a violation, or undefined. */
  reportedDurable(position: number): string | undefined {
    if (position !== this.#durable) return `Record ${position} is durable before ${this.#durable} is.`;
    this.#durable++;
    return undefined;
  }

  /** Checks the recovered records, which become the new history. Returns a violation, or undefined. */
  recovered(shown: readonly string[], damage: readonly Damage[]): string | undefined {
    const wrong = this.#problemOf(shown, damage);
    this.#appended = [...shown];
    this.#durable = shown.length;
    return wrong;
  }

  #problemOf(shown: readonly string[], damage: readonly Damage[]): string | undefined {
    const odd = damage.find((each) => each.where !== 'tail');
    if (odd !== undefined && !this.#rots)
      return `There is damage where nothing rots: ${JSON.stringify(odd)}.`;
    const wrong = shown.findIndex((label, position) => label !== this.#appended[position]);
    if (wrong >= 0) {
      const appended = this.#appended[wrong] ?? 'nothing';
      return `Record ${wrong} is ${shown[wrong]}, where ${appended} was appended.`;
    }
    const excused = this.#rots ? damage.map((each) => each.position) : [];
    if (shown.length >= Math.min(this.#durable, ...excused)) return undefined;
    return `${shown.length} records are left of ${this.#durable} that were durable.`;
  }
}

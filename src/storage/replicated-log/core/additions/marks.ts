/**
 * A replica's mark is the number of records with a vote or with entries that it has ever made durable. Every
 * message carries its sender's mark, and this class remembers the highest of each peer. A replica that starts
 * with a lower mark than its peers remember has a new or restored disk, and has lost votes or entries.
 */
export class PeerDurableWriteCounts {
  readonly #marks = new Map<number, number>();
  #isChanged = false;

  constructor(marks: ReadonlyMap<number, number> = new Map()) {
    for (const [id, mark] of marks) this.#marks.set(id, mark);
  }

  /** Whether any peer's count of durable votes and entries has changed since the counts were persisted. */
  get isChanged(): boolean {
    return this.#isChanged;
  }

  hear(id: number, mark: number): void {
    if (mark <= this.of(id)) return;
    this.#marks.set(id, mark);
    this.#isChanged = true;
  }

  of(id: number): number {
    return this.#marks.get(id) ?? 0;
  }

  all(): ReadonlyMap<number, number> {
    return new Map(this.#marks);
  }

  /** Returns the peers' counts of durable votes and entries, to be persisted now. */
  take(): ReadonlyMap<number, number> {
    this.#isChanged = false;
    return this.all();
  }
}

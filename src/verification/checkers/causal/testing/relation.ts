/** A binary relation over the numbers from 0, as a bit matrix. */
export class BinaryRelation {
  readonly #count: number;
  readonly #width: number;
  readonly #rows: Int32Array;

  constructor(count: number) {
    this.#count = count;
    this.#width = (count + 31) >> 5;
    this.#rows = new Int32Array(count * this.#width);
  }

  add(one: number, other: number): void {
    const word = one * this.#width + (other >> 5);
    this.#rows[word] = this.#word(word) | (1 << (other & 31));
  }

  has(one: number, other: number): boolean {
    return (this.#word(one * this.#width + (other >> 5)) & (1 << (other & 31))) !== 0;
  }

  /** Returns the transitive closure, by Warshall's algorithm. */
  closure(): BinaryRelation {
    const closed = new BinaryRelation(this.#count);
    closed.#rows.set(this.#rows);
    for (let middle = 0; middle < this.#count; middle++) {
      for (let one = 0; one < this.#count; one++) if (closed.has(one, middle)) closed.#join(one, middle);
    }
    return closed;
  }

  /** Whether nothing is related to itself. */
  isIrreflexive(): boolean {
    for (let one = 0; one < this.#count; one++) if (this.has(one, one)) return false;
    return true;
  }

  /** Adds to the row of one element everything that another element is related to. */
  #join(one: number, other: number): void {
    const to = one * this.#width;
    const from = other * this.#width;
    for (let word = 0; word < this.#width; word++) {
      this.#rows[to + word] = this.#word(to + word) | this.#word(from + word);
    }
  }

  #word(index: number): number {
    return this.#rows[index] as number;
  }
}

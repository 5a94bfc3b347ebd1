/** The origin's durable values, which survive its crashes, and the versions that were acknowledged. */
export class Ledger {
  /** Describes a read that returned a value older than an acknowledged one. */
  problem: string | undefined;
  readonly #written = new Map<string, number>();
  readonly #acknowledged = new Map<string, number>();

  /** The values of a key are 1, 2, 3 and so on; before the first there is nothing. */
  written(key: string): number | undefined {
    return this.#written.get(key);
  }

  write(key: string): number {
    const value = (this.#written.get(key) ?? 0) + 1;
    this.#written.set(key, value);
    return value;
  }

  acknowledge(key: string, value: number): void {
    this.#acknowledged.set(key, Math.max(value, this.acknowledged(key)));
  }

  acknowledged(key: string): number {
    return this.#acknowledged.get(key) ?? 0;
  }

  /** A read has ended that had to find at least `floor`. */
  check(who: string, key: string, value: number, floor: number): void {
    if (value < floor) {
      this.problem ??= `${who} read ${value} of ${key}, though ${floor} was acknowledged before it asked`;
    }
  }
}

/** The origin's durable values, which survive its crashes, and the versions that were acknowledged. */
export class StaleReadChecker {
  /** Describes a read that returned a value older than an acknowledged one. */
  problem: string | undefined;
  readonly #written = new Map<string, number>();
  readonly #acknowledged = new Map<string, number>();

  /** Returns a key's latest value. Values count up from 1, and an unwritten key is undefined. */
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

  /** Checks a completed read, which had to return at least `floor`. */
  check(who: string, key: string, value: number, floor: number): void {
    if (value < floor) {
      this.problem ??= `${who} read ${value} of ${key}, though ${floor} was acknowledged before it asked`;
    }
  }
}

import { limits } from './limits.ts';

/** @internal The revocation time of each user. Only tokens issued after it are valid. */
export class RevokedUsers {
  readonly #untilMs = new Map<string, number>();

  add(user: string, untilMs: number): void {
    const latestMs = Math.max(untilMs, this.#untilMs.get(user) ?? 0);
    // Deleting the entry first moves the user to the end of the eviction order.
    this.#untilMs.delete(user);
    this.#untilMs.set(user, latestMs);

    for (const oldest of this.#untilMs.keys()) {
      if (this.#untilMs.size <= limits.revocationsKept) return;
      this.#untilMs.delete(oldest);
    }
  }

  includes({ user, issuedAtMs }: { readonly user: string; readonly issuedAtMs: number }): boolean {
    const untilMs = this.#untilMs.get(user);
    return untilMs !== undefined && issuedAtMs <= untilMs;
  }
}

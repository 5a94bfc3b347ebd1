/**
 * The WAL positions that a primary has reported, which tell how old the data of a replica is.
 *
 * Invariant: a server that has replayed a position on the same timeline holds every transaction that was
 * committed before `requestedAtMs`. Positions of different timelines are never compared.
 */
export interface WalPosition {
  /** The system identifier of the cluster and its timeline number. */
  readonly timeline: string;
  readonly lsn: bigint;
  /** When the request for the position was sent, on the monotonic clock. */
  readonly requestedAtMs: number;
}

export class WalPositionHistory {
  readonly #lengthMax: number;
  /** The oldest comes first. All are of one timeline. */
  #positions: WalPosition[] = [];

  constructor(lengthMax: number) {
    this.#lengthMax = lengthMax;
  }

  add(position: WalPosition): void {
    if (this.#positions[0]?.timeline !== position.timeline) this.#positions = [];
    if (this.#positions.push(position) > this.#lengthMax) this.#positions.shift();
  }

  /**
   * Returns the lowest WAL position that a replica must have replayed to hold everything committed before
   * `sinceMs`.
   */
  requiredFor(sinceMs: number): WalPosition | undefined {
    const index = this.#positions.findLastIndex(({ requestedAtMs }) => requestedAtMs < sinceMs);
    return this.#positions[index + 1];
  }

  /** The lag of a replica that had replayed up to `replayed`, judged by the positions requested earlier. */
  lagOf(replayed: WalPosition): { readonly lagMs: number; readonly lagBytes: number } | undefined {
    if (this.#positions[0]?.timeline !== replayed.timeline) return undefined;
    const missing = this.#positions.filter(
      ({ lsn, requestedAtMs }) => lsn > replayed.lsn && requestedAtMs <= replayed.requestedAtMs,
    );
    return {
      lagMs: Math.round(replayed.requestedAtMs - (missing[0] ?? replayed).requestedAtMs),
      lagBytes: Number((missing.at(-1) ?? replayed).lsn - replayed.lsn),
    };
  }
}

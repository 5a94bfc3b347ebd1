/** One direction between two hosts. The reverse direction is a separate link. */
export interface NetworkLinkState {
  /** The number of partitions that cut the link, since they may overlap. */
  cuts: number;
  cloggedUntilUs: number;
  /** The arrival time of the last in-order packet. Later packets arrive no earlier, unless reordered. */
  lastArrivalUs: number;
}

/** A set of cut links, until it is healed. Healing twice does nothing. */
export interface Partition {
  mend(): void;
}

/** The state of every link, indexed by the numbers of its two hosts. */
export class NetworkLinkTable {
  readonly #links: (NetworkLinkState | undefined)[][] = [];
  readonly #partitions = new Set<Partition>();

  link(from: number, to: number): NetworkLinkState {
    let row = this.#links[from];
    if (row === undefined) {
      row = [];
      this.#links[from] = row;
    }
    let link = row[to];
    if (link === undefined) {
      link = { cuts: 0, cloggedUntilUs: 0, lastArrivalUs: 0 };
      row[to] = link;
    }
    return link;
  }

  /** Blocks all traffic from `from` to `to`. Packets already in flight arrive. */
  cut(from: readonly number[], to: readonly number[]): Partition {
    const links = from.flatMap((one) =>
      to.filter((other) => other !== one).map((other) => this.link(one, other)),
    );
    for (const link of links) link.cuts++;
    const partition: Partition = {
      mend: () => {
        if (!this.#partitions.delete(partition)) return;
        for (const link of links) link.cuts--;
      },
    };
    this.#partitions.add(partition);
    return partition;
  }

  /** Ends all partitions, and all clogs (periods in which a link holds its packets back). */
  heal(): void {
    for (const partition of [...this.#partitions]) partition.mend();
    for (const row of this.#links) {
      for (const link of row ?? []) if (link !== undefined) link.cloggedUntilUs = 0;
    }
  }
}

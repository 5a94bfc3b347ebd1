import { Peer } from './peer.ts';

/** The replicas that have had a link to this one, by address. Replication and membership both use them. */
export class Peers implements Iterable<Peer> {
  readonly #peers = new Map<string, Peer>();

  [Symbol.iterator](): Iterator<Peer> {
    return this.#peers.values();
  }

  /** Whether there is a peer with which records can be exchanged. */
  get hasOpen(): boolean {
    return this.some(({ isOpen }) => isOpen);
  }

  get(address: string): Peer | undefined {
    return this.#peers.get(address);
  }

  some(isWanted: (peer: Peer) => boolean): boolean {
    return [...this].some(isWanted);
  }

  getOrAdd(address: string): Peer {
    const peer = this.#peers.get(address) ?? new Peer(address);
    this.#peers.set(address, peer);
    return peer;
  }

  forget(address: string): void {
    this.#peers.delete(address);
  }
}

import { limits } from '../../limits.ts';
import type { RecordId } from '../data/record.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { ReplicaOptions } from '../options.ts';
import type { Peers } from './peers.ts';

/** The members as this replica sees them now: which are alive, and which it keeps links to. */
export class View {
  readonly #ledger: Ledger;
  readonly #peers: Peers;
  readonly #options: Pick<ReplicaOptions, 'address' | 'initialMembers'>;
  #startedAtMs = 0;
  #lastDeparture: RecordId | undefined;

  constructor(ledger: Ledger, peers: Peers, options: Pick<ReplicaOptions, 'address' | 'initialMembers'>) {
    this.#ledger = ledger;
    this.#peers = peers;
    this.#options = options;
  }

  onStart(nowMs: number): void {
    this.#startedAtMs = nowMs;
  }

  /** Keeps this replica from dialling the members that it leaves, while their departures are not durable. */
  ignoreMembersUntil(lastDeparture: RecordId): void {
    this.#lastDeparture = lastDeparture;
  }

  /** The addresses to keep links to: the members, and the configured ones that no operator has removed. */
  contacts(): string[] {
    const { state } = this.#ledger;
    const configured = this.#options.initialMembers.filter(
      (each) => !state.members.isRemovedByOperator(each),
    );

    const isLeaving = this.#lastDeparture !== undefined && !state.covers(this.#lastDeparture);
    const addresses = new Set(isLeaving ? configured : [...this.#memberAddresses, ...configured]);
    addresses.delete(this.#options.address);
    return [...addresses].slice(0, limits.membersMax);
  }

  /** The members that count as alive, in the order in which they joined. */
  alive(nowMs: number): string[] {
    return this.#memberAddresses.filter((address) => this.#isAlive(address, nowMs));
  }

  absent(nowMs: number): string[] {
    return this.#memberAddresses.filter((address) => !this.#isAlive(address, nowMs));
  }

  get #memberAddresses(): string[] {
    return this.#ledger.state.members.present().map(({ address }) => address);
  }

  #isAlive(address: string, nowMs: number): boolean {
    if (address === this.#options.address) return true;

    const peer = this.#peers.get(address);
    if (peer !== undefined) return peer.connection.silenceMs(nowMs) < limits.deadMs - limits.cutMs;

    const mayBeStarting = nowMs - this.#startedAtMs < limits.graceMs;
    return mayBeStarting && this.#options.initialMembers.includes(address);
  }
}

import { limits } from '../../limits.ts';
import type { Greeting, Verdict, VerdictMessage } from '../../messages.ts';
import { isLaterChange, type MemberVersion, memberChangeRank } from '../data/members.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';

/**
 * Decides whether this replica is removed. Of a start, an addition and a removal of one address, the latest
 * counts. A peer that knows of a removal fences any process at that address, and says when it was removed.
 * Only the replica there knows when it started, so it makes the comparison.
 *
 * Timestamps order the two only if the remover knew of the start. So a removal in a peer's first verdict
 * counts as earlier than the start, whatever the clocks say, unless there is a sign that it came later.
 */
export class OwnRemoval {
  readonly #ledger: Ledger;
  readonly #peers: Peers;
  #startStamp = 0;
  /** The timestamp of the latest removal that a peer has reported. */
  #removalStamp = 0;
  /** The incarnation that the start began. A renewal begins another one, but is no start. */
  #startOrigin: string | undefined;
  /** The peers that know of this start: the incarnation of each, by its address. */
  readonly #informed = new Map<string, string>();

  constructor(ledger: Ledger, peers: Peers) {
    this.#ledger = ledger;
    this.#peers = peers;
  }

  /** The timestamp of this replica's start. */
  get startStamp(): number {
    return this.#startStamp;
  }

  /** This replica's start, or the addition of its address if that is later. */
  get addedBy(): MemberVersion {
    const { state, own } = this.#ledger;
    const start = { rank: memberChangeRank, stamp: this.#startStamp, origin: own.origin, sequence: 1 };

    const presence = state.members.get(own.address)?.presence;
    return presence?.present === true && isLaterChange(presence.by, start) ? presence.by : start;
  }

  /** Whether a peer, connected or not, has reported a removal that still counts. */
  get isRemoved(): boolean {
    return this.#peers.some((peer) => this.verdictOf(peer) === 'fenced');
  }

  /** Notes a start, or an operator's request that counts as one. It follows every removal reported so far. */
  onStart(stamp: number): void {
    this.#startOrigin ??= this.#ledger.own.origin;
    this.#startStamp = Math.max(stamp, this.#removalStamp + 1);
  }

  /** A peer can know of this start from other replicas, before it has met this one. */
  onGreeting(peer: Peer, greeting: Greeting | undefined): void {
    if (this.#startOrigin !== undefined && greeting?.applied.has(this.#startOrigin))
      this.#noteInformed(peer);
  }

  onVerdict(peer: Peer, { verdict, presenceBy }: VerdictMessage): void {
    if (verdict === 'fenced' && presenceBy !== undefined) {
      const isBeforeStart = !this.#mayFollowStart(presenceBy, peer);
      this.#removalStamp = Math.max(this.#removalStamp, presenceBy.stamp);
      if (isBeforeStart) this.onStart(this.#startStamp);
    }
    this.#noteInformed(peer);
  }

  /** What a peer's verdict means for this replica. After a removal that is over, it only has to join. */
  verdictOf({ handshake }: Peer): Verdict | undefined {
    const message = handshake.verdictReceived;
    const isRemovalOver = message?.verdict === 'fenced' && isLaterChange(this.addedBy, message.presenceBy);
    return isRemovalOver ? 'rejoin' : message?.verdict;
  }

  #mayFollowStart(removal: MemberVersion, reporter: Peer): boolean {
    const isRemovedAlready = this.#removalStamp >= this.#startStamp;
    const isReporterInformed = this.#informed.has(reporter.address);
    const isRemoverInformed = [...this.#informed.values()].includes(removal.origin);
    return isRemovedAlready || isReporterInformed || isRemoverInformed;
  }

  #noteInformed({ address, handshake }: Peer): void {
    const hasRoom = this.#informed.has(address) || this.#informed.size < limits.addressesMax;
    if (handshake.greeting !== undefined && hasRoom) this.#informed.set(address, handshake.greeting.origin);
  }
}

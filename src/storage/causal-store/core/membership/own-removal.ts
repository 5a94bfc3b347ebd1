import type { Verdict, VerdictMessage } from '../../messages.ts';
import { isLaterChange, type MemberVersion, memberChangeRank } from '../data/members.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';

/**
 * Decides whether this replica is removed. Of a start, an addition and a removal of one address, the latest
 * counts. A peer that knows of a removal fences any process at that address, and says when it was removed.
 * Only the replica there knows when it started, so it makes the comparison.
 */
export class OwnRemoval {
  readonly #ledger: Ledger;
  readonly #peers: Peers;
  #startStamp = 0;
  /** The timestamp of the latest removal that a peer has reported. */
  #removalStamp = 0;
  #hasHadVerdict = false;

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
    this.#startStamp = Math.max(stamp, this.#removalStamp + 1);
  }

  /** A removal in the first verdict counts as earlier than the start, so a restart depends on no clock. */
  onVerdict({ verdict, presenceBy }: VerdictMessage): void {
    if (verdict === 'fenced') this.#removalStamp = Math.max(this.#removalStamp, presenceBy?.stamp ?? 0);
    if (!this.#hasHadVerdict) this.onStart(this.#startStamp);
    this.#hasHadVerdict = true;
  }

  /** What a peer's verdict means for this replica. After a removal that is over, it only has to join. */
  verdictOf({ handshake }: Peer): Verdict | undefined {
    const message = handshake.verdictReceived;
    const isRemovalOver = message?.verdict === 'fenced' && isLaterChange(this.addedBy, message.presenceBy);
    return isRemovalOver ? 'rejoin' : message?.verdict;
  }
}

import type { HandshakeVerdict, HandshakeVerdictMessage } from '../messages.ts';
import type { JournaledReplicaState } from './ledger.ts';
import { highestMembershipWriteRank, isLaterChange, type MembershipWriteVersion } from './members.ts';

/**
 * Decides whether a removal that a peer reports applies to this process. Of a start, an addition and a
 * removal of one address, the latest counts.
 */
export class OwnPresence {
  readonly #ledger: JournaledReplicaState;
  /** The timestamp of this process's start. */
  #startStamp = 0;
  /** The timestamp of the latest removal that a peer has reported. */
  #removalStamp = 0;
  #hasHadVerdict = false;

  constructor(ledger: JournaledReplicaState) {
    this.#ledger = ledger;
  }

  get startStamp(): number {
    return this.#startStamp;
  }

  /** Notes a start, or an operator's request that counts as one. It follows every removal reported so far. */
  started(stamp: number): void {
    this.#startStamp = Math.max(stamp, this.#removalStamp + 1);
  }

  /** A removal in the first verdict counts as earlier than the start, so a restart depends on no clock. */
  noteVerdict({ judgement, presenceBy }: HandshakeVerdictMessage): void {
    if (judgement === 'fenced') this.#removalStamp = Math.max(this.#removalStamp, presenceBy?.stamp ?? 0);
    if (!this.#hasHadVerdict) this.started(this.#startStamp);
    this.#hasHadVerdict = true;
  }

  /** This process's start, or the addition of its address if that is later. */
  get addedBy(): MembershipWriteVersion {
    const { state, own } = this.#ledger;
    const rank = highestMembershipWriteRank;
    const start = { rank, stamp: this.#startStamp, origin: own.origin, sequence: 1 };

    const presence = state.members.get(own.address)?.presence;
    return presence?.present === true && isLaterChange(presence.by, start) ? presence.by : start;
  }

  /** What a peer's verdict means for this process. After a removal that is over, it only has to join. */
  judgementIn(verdict: HandshakeVerdictMessage | undefined): HandshakeVerdict | undefined {
    const isRemovalOver =
      verdict?.judgement === 'fenced' && isLaterChange(this.addedBy, verdict.presenceBy);
    return isRemovalOver ? 'rejoin' : verdict?.judgement;
  }
}

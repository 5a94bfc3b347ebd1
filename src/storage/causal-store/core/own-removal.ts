import type { HandshakeVerdictMessage } from '../messages.ts';
import { highestMembershipWriteRank, isLaterChange, type MembershipWriteVersion } from './members.ts';

/**
 * Keeps a process out once it has been told of its removal, until it is told of a later addition. An address
 * keeps only its latest removal, which may name an earlier process. A peer then takes this one for a restart.
 */
export class OwnRemovalNotice {
  /** The latest change that a peer has reported: an addition, or a removal that names this process. */
  #latest: MembershipWriteVersion | undefined;
  #isRemoved = false;

  /** Returns the verdict as it applies to this process. */
  interpret(verdict: HandshakeVerdictMessage): HandshakeVerdictMessage {
    const { judgement, listed, presenceBy } = verdict;
    const isNews = this.#latest === undefined || isLaterChange(presenceBy, this.#latest);
    if (isNews && (listed || judgement === 'fenced')) {
      this.#latest = presenceBy;
      this.#isRemoved = !listed;
    }

    const holdsRemoval = !listed && presenceBy?.rank === highestMembershipWriteRank;
    const isKeptOut = this.#isRemoved && holdsRemoval && judgement === 'rejoin';
    return isKeptOut ? { ...verdict, judgement: 'fenced' } : verdict;
  }

  /** Ends the removal. A verdict that is still on its way does not renew it. */
  end(): void {
    this.#isRemoved = false;
  }
}

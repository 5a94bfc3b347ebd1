import type { HandshakeVerdictMessage } from '../messages.ts';
import { isLaterChange, type MembershipWriteVersion } from './members.ts';

/**
 * Keeps a process out once a peer has told it of its removal, although a later removal overrides that one.
 * The later one may name an earlier process, so that peers take this one for a restart.
 */
export class OwnRemovalNotice {
  /** The latest change that a peer has reported: an addition, or a removal that names this process. */
  #latest: MembershipWriteVersion | undefined;
  #isRemoved = false;

  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Returns the verdict as it applies to this process. */
  interpret(verdict: HandshakeVerdictMessage): HandshakeVerdictMessage {
    const { judgement, listed, presenceBy } = verdict;
    const isLater = this.#latest === undefined || isLaterChange(presenceBy, this.#latest);
    if (!isLater) return verdict;

    if (listed || judgement === 'fenced') {
      this.#latest = presenceBy;
      this.#isRemoved = !listed;
      return verdict;
    }
    return this.#isRemoved && judgement === 'rejoin' ? { ...verdict, judgement: 'fenced' } : verdict;
  }

  /** Ends the removal. A peer that reports it again does not renew it. */
  end(): void {
    this.#isRemoved = false;
  }
}

import type { RaftContext } from '../raft/hooks.ts';
import type { AnnouncingOutbox } from './announcing-outbox.ts';
import type { RankedElectionTimer } from './election-timer.ts';
import type { PeerIdentities } from './identity.ts';
import type { MembershipInquiry } from './membership-inquiry.ts';
import type { StoredState } from './stored-state.ts';

/** What the additions of one replica share. It includes the parts that Raft works on. */
export interface AdditionsContext extends Omit<RaftContext, 'hooks'> {
  readonly state: StoredState;
  readonly outbox: AnnouncingOutbox;
  readonly timer: RankedElectionTimer;
  readonly peers: PeerIdentities;
  readonly inquiry: MembershipInquiry;
  /** Returns a random number from 1 to `limits.logIdMax`. */
  readonly newLogId: () => number;
}

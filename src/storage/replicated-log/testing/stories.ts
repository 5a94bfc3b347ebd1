import { raftClientRetryWalkthrough, raftLinearizableReadWalkthrough } from './stories/clients.ts';
import { raftTornWritesWalkthrough, raftWipedDiskWalkthrough } from './stories/disks.ts';
import {
  raftLeaderTransferWalkthrough,
  raftLearnerWalkthrough,
  raftPreVoteWalkthrough,
} from './stories/leaders.ts';
import { raftFigure7Walkthrough, raftFigure8Walkthrough } from './stories/paper.ts';

/** Annotated example runs for newcomers, generated from the events of real Raft replicas. */
export const raftWalkthroughs: Readonly<Record<string, () => string>> = {
  'figure-7': raftFigure7Walkthrough,
  'figure-8': raftFigure8Walkthrough,
  'pre-vote': raftPreVoteWalkthrough,
  handover: raftLeaderTransferWalkthrough,
  learner: raftLearnerWalkthrough,
  read: raftLinearizableReadWalkthrough,
  retry: raftClientRetryWalkthrough,
  'wiped-disk': raftWipedDiskWalkthrough,
  'torn-tails': raftTornWritesWalkthrough,
};

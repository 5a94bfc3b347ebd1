import { clientRetryExample, linearizableReadExample } from './stories/clients.ts';
import { tornWritesExample, wipedDiskExample } from './stories/disks.ts';
import { leadershipTransferExample, learnerExample, preVoteExample } from './stories/leaders.ts';
import { raftFigure7Example, raftFigure8Example } from './stories/paper.ts';

/** Annotated example runs for newcomers, generated from the events of real Raft replicas. */
export const raftWalkthroughs: Readonly<Record<string, () => string>> = {
  'figure-7': raftFigure7Example,
  'figure-8': raftFigure8Example,
  'pre-vote': preVoteExample,
  handover: leadershipTransferExample,
  learner: learnerExample,
  read: linearizableReadExample,
  retry: clientRetryExample,
  'wiped-disk': wipedDiskExample,
  'torn-tails': tornWritesExample,
};

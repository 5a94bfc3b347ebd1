import { read, retry } from './stories/clients.ts';
import { tornTails, wipedDisk } from './stories/disks.ts';
import { handover, learner, preVote } from './stories/leaders.ts';
import { figure7, figure8 } from './stories/paper.ts';

/** Annotated example runs for newcomers, generated from the cores' own events. */
export const stories: Readonly<Record<string, () => string>> = {
  'figure-7': figure7,
  'figure-8': figure8,
  'pre-vote': preVote,
  handover,
  learner,
  read,
  retry,
  'wiped-disk': wipedDisk,
  'torn-tails': tornTails,
};

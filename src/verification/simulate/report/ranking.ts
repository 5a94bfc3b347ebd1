import type { ExplorationCheckName, FindingEvidence, FindingRank } from './finding.ts';

/** The rank of a finding that no comparison has ranked, such as an uncaught exception. */
export const usualRank: FindingRank = 2;

const onlyOverlap: readonly ExplorationCheckName[] = ['race', 'batch', 'stale', 'error', 'responses'];

export const checkNeedsFault = (check: ExplorationCheckName, isDisturbed: boolean): boolean =>
  check === 'clock' || (isDisturbed && !onlyOverlap.includes(check));

type Ranked = Pick<FindingEvidence, 'rank' | 'needsFault' | 'differsIn'>;

/** Sorts by rank, then puts first what needs no fault, and then what differs in more places. */
export const compareFindings = (one: Ranked, other: Ranked): number =>
  (one.rank ?? usualRank) - (other.rank ?? usualRank) ||
  Number(one.needsFault ?? false) - Number(other.needsFault ?? false) ||
  other.differsIn.length - one.differsIn.length;

import { limits } from '../limits.ts';
import type { UpstreamEndpoint } from './endpoint.ts';

export interface SuccessAndFailureCounts {
  readonly good: number;
  readonly bad: number;
}

/** Adds a small statistical prior, so that peers without samples count as healthy. */
const withPrior = ({ good, bad }: SuccessAndFailureCounts): SuccessAndFailureCounts => ({
  good: good + limits.peersGoodPrior,
  bad: bad + limits.peersBadPrior,
});

/**
 * Whether an instance fails significantly more often than its peers, by a one-sided z-test for two
 * proportions. The comparison is relative, so a request that fails at every instance gets none of them
 * ejected.
 */
export function failsMoreThanPeers(own: SuccessAndFailureCounts, peers: SuccessAndFailureCounts): boolean {
  const known = withPrior(peers);
  const ownTotal = own.good + own.bad;
  const peersTotal = known.good + known.bad;
  const difference = own.bad / ownTotal - known.bad / peersTotal;
  if (!(difference >= limits.failureDifferenceMin)) return false;
  const pooled = (own.bad + known.bad) / (ownTotal + peersTotal);
  const deviation = Math.sqrt(pooled * (1 - pooled) * (1 / ownTotal + 1 / peersTotal));
  return difference >= limits.failureDeviationsMin * deviation;
}

/**
 * Whether a run of consecutive failures is unlikely for an instance as healthy as its peers. Its earlier
 * outcomes do not count, because it may just have become unhealthy.
 */
export function isUnlikelyFailureStreak(inARow: number, peers: SuccessAndFailureCounts): boolean {
  const { good, bad } = withPrior(peers);
  return (bad / (good + bad)) ** inARow < limits.rowChanceMax;
}

/** Sums the recent outcomes of the endpoints. */
export function sumOutcomeCounts(
  endpoints: readonly UpstreamEndpoint[],
  nowMs: number,
): SuccessAndFailureCounts {
  let good = 0;
  let bad = 0;
  for (const { recent } of endpoints) {
    recent.forget(nowMs);
    good += recent.good;
    bad += recent.bad;
  }
  return { good, bad };
}

/** Whether an instance may be an outlier. This cheap check usually avoids the comparison with peers. */
export function isPossibleOutlier({ recent, silences }: UpstreamEndpoint): boolean {
  return (
    recent.badInARow >= limits.failuresInARow ||
    silences >= limits.silencesInARow ||
    recent.good + recent.bad >= limits.ejectionSamplesMin
  );
}

/** Returns the reason to eject an instance, if any, by comparing it with its peers. */
export function ejectionReason(
  { recent, silences }: UpstreamEndpoint,
  peers: SuccessAndFailureCounts,
): string | undefined {
  if (silences >= limits.silencesInARow && isUnlikelyFailureStreak(silences, peers)) {
    return `silent for ${silences} attempts in a row`;
  }
  const { good, bad, badInARow } = recent;
  if (badInARow >= limits.failuresInARow && isUnlikelyFailureStreak(badInARow, peers)) {
    return `${badInARow} failures in a row`;
  }
  const total = good + bad;
  if (total < limits.ejectionSamplesMin || good >= limits.ejectionGoodShare * total) return undefined;
  return failsMoreThanPeers(recent, peers) ? `${bad} failures of ${total}` : undefined;
}

import type { ReplicaProgressTracker } from './claims.ts';
import type { CausalRecordId } from './record.ts';
import { versionVectorEntryOf } from './vector.ts';

/**
 * Returns the causal token of a client that held `token` and has now seen the record `seen`. An entry is
 * dropped only when another entry is known to depend on it, through that record's own dependencies or an
 * earlier progress report of its origin. An idle origin periodically reports all that it has applied, so a
 * token keeps about one entry per replica, whatever the number of clients, keys and restarts.
 */
export function advanceCausalToken(
  claims: ReplicaProgressTracker,
  token: readonly CausalRecordId[],
  seen: CausalRecordId,
  dependencies: readonly CausalRecordId[],
): readonly CausalRecordId[] {
  if (token.length === 0) return [{ origin: seen.origin, sequence: seen.sequence }];
  for (const { origin, sequence } of token) {
    if (claims.covered(origin, sequence, seen.origin) >= seen.sequence) return token;
  }
  const kept: CausalRecordId[] = [{ origin: seen.origin, sequence: seen.sequence }];
  for (const dot of token) {
    if (claims.covered(seen.origin, seen.sequence, dot.origin) >= dot.sequence) continue;
    if (dependencies.some((each) => each.origin === dot.origin && each.sequence >= dot.sequence)) continue;
    kept.push(dot);
  }
  return kept;
}

/**
 * Returns an equivalent, smaller causal token. Entries that a progress report of `claimer` depends on are
 * replaced by that report, if every member has it, so that no replica has to wait for it. This keeps a token
 * short when its client reads the writes of many ended incarnations, or returns after a long time.
 */
export function compactCausalToken(
  claims: ReplicaProgressTracker,
  claimer: string,
  token: readonly CausalRecordId[],
): readonly CausalRecordId[] {
  if (token.length <= 1) return token;
  const atMost = versionVectorEntryOf(claims.stable, claimer);
  const kept: CausalRecordId[] = [];
  let at = 0;
  for (const dot of token) {
    const claim = dot.origin === claimer ? undefined : claims.claimOf(claimer, dot, atMost);
    if (claim === undefined) kept.push(dot);
    else at = Math.max(at, claim);
  }
  if (at === 0) return token;
  const own = kept.find(({ origin }) => origin === claimer);
  if (own !== undefined && own.sequence >= at) return kept;
  const gathered = [{ origin: claimer, sequence: at }, ...kept.filter(({ origin }) => origin !== claimer)];
  return gathered.length < token.length ? gathered : token;
}

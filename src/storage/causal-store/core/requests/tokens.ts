import type { Claims } from '../data/claims.ts';
import type { RecordId, Write } from '../data/record.ts';
import type { State } from '../data/state.ts';
import { advanceVersionVector, versionVectorEntryOf, versionVectorToRecordIds } from '../data/vector.ts';

/** Returns the token of a client that held `token`, and has now read `write` or found none. */
export function tokenAfterRead(
  state: State,
  ownOrigin: string,
  token: readonly RecordId[],
  write: Write | undefined,
): readonly RecordId[] {
  const held = withStandIns(state, token);
  if (write === undefined) return held;

  const advanced = advanceCausalToken(state.claims, held, write, write.dependencies);
  return compactCausalToken(state.claims, ownOrigin, advanced);
}

/**
 * Returns the causal token of a client that held `token` and has now seen the record `seen`. An entry is
 * dropped only when another entry is known to depend on it, through that record's own dependencies or an
 * earlier claim of its origin. An idle origin periodically claims all that it has applied, so a
 * token keeps about one entry per replica, whatever the number of clients, keys and restarts.
 */
export function advanceCausalToken(
  claims: Claims,
  token: readonly RecordId[],
  seen: RecordId,
  dependencies: readonly RecordId[],
): readonly RecordId[] {
  if (token.length === 0) return [{ origin: seen.origin, sequence: seen.sequence }];
  for (const { origin, sequence } of token) {
    if (claims.covered(origin, sequence, seen.origin) >= seen.sequence) return token;
  }
  const kept: RecordId[] = [{ origin: seen.origin, sequence: seen.sequence }];
  for (const id of token) {
    if (claims.covered(seen.origin, seen.sequence, id.origin) >= id.sequence) continue;
    if (dependencies.some((each) => each.origin === id.origin && each.sequence >= id.sequence)) continue;
    kept.push(id);
  }
  return kept;
}

/**
 * Returns an equivalent, smaller causal token. Entries that a claim of `claimer` depends on are
 * replaced by that claim, if every member has it, so that no replica has to wait for it. This keeps a token
 * short when its client reads the writes of many ended incarnations, or returns after a long time.
 */
export function compactCausalToken(
  claims: Claims,
  claimer: string,
  token: readonly RecordId[],
): readonly RecordId[] {
  if (token.length <= 1) return token;
  const atMost = versionVectorEntryOf(claims.stable, claimer);
  const kept: RecordId[] = [];
  let at = 0;
  for (const id of token) {
    const claim = id.origin === claimer ? undefined : claims.claimOf(claimer, id, atMost);
    if (claim === undefined) kept.push(id);
    else at = Math.max(at, claim);
  }
  if (at === 0) return token;
  const own = kept.find(({ origin }) => origin === claimer);
  if (own !== undefined && own.sequence >= at) return kept;
  const gathered = [{ origin: claimer, sequence: at }, ...kept.filter(({ origin }) => origin !== claimer)];
  return gathered.length < token.length ? gathered : token;
}

/** Replaces the id of each write that a join of 0.8.0 or earlier has resubmitted with its new id. */
export function withStandIns({ nodes, applied }: State, token: readonly RecordId[]): readonly RecordId[] {
  if (!token.some((id) => nodes.standInFor(applied, id) !== id)) return token;

  const replaced = new Map<string, number>();
  for (const id of token) {
    const { origin, sequence } = nodes.standInFor(applied, id);
    advanceVersionVector(replaced, origin, sequence);
  }
  return versionVectorToRecordIds(replaced);
}

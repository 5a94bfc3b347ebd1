import type { RecordId, Write } from '../data/record.ts';
import type { State } from '../data/state.ts';
import { versionVectorIncludesRecord } from '../data/vector.ts';
import { withStandIns } from './tokens.ts';

/** Returns the records that every replica must apply before a new write of `key` by `ownOrigin`. */
export function dependenciesOfWrite(
  state: State,
  ownOrigin: string,
  token: readonly RecordId[],
  key: string,
): readonly RecordId[] {
  const seen = withReplaced(state, ownOrigin, token, state.table.get(key));

  // An incarnation's earlier records are implied.
  const isOwn = ({ origin }: RecordId): boolean => origin === ownOrigin;
  return withStandIns(state, seen.some(isOwn) ? seen.filter((id) => !isOwn(id)) : seen);
}

/**
 * A write also depends on the one that it replaces. Otherwise a peer could collect a delete without having
 * seen the deleted value, which a merge would then take for a new one.
 */
function withReplaced(
  { claims }: State,
  ownOrigin: string,
  token: readonly RecordId[],
  replaced: Write | undefined,
): readonly RecordId[] {
  if (replaced === undefined || replaced.origin === ownOrigin) return token;
  if (versionVectorIncludesRecord(claims.stable, replaced)) return token;

  const { origin, sequence } = replaced;
  if (token.some((id) => id.origin === origin && id.sequence >= sequence)) return token;
  return [...token.filter((id) => id.origin !== origin), { origin, sequence }];
}

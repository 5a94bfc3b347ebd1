import { limits } from './limits.ts';

export interface SigningKeyCreationTime {
  readonly createdAtMs: number;
}

/**
 * Orders the published keys with the signing key first. The signing key is the newest key that verifiers have
 * had time to fetch, or else the oldest key.
 */
export function sortActiveSigningKeyFirst<Key extends SigningKeyCreationTime>(
  keys: readonly Key[],
  nowMs: number,
): readonly Key[] {
  const newestFirst = [...keys].sort((a, b) => b.createdAtMs - a.createdAtMs);
  const isKnown = ({ createdAtMs }: Key): boolean => createdAtMs + limits.keyAnnouncedMs <= nowMs;
  const signing = newestFirst.find(isKnown) ?? newestFirst.at(-1);
  if (signing === undefined) return [];
  return [signing, ...newestFirst.filter((key) => key !== signing)];
}

/**
 * Whether the next key should be created, which happens before it starts signing. A key that is dated too far
 * in the future is ignored.
 */
export function isKeyRotationDue(keys: readonly SigningKeyCreationTime[], nowMs: number): boolean {
  const times = keys.map(({ createdAtMs }) => createdAtMs);
  const newestMs = Math.max(-Infinity, ...times.filter((atMs) => atMs <= nowMs + limits.keyAnnouncedMs));
  return newestMs + limits.keyRotationMs <= nowMs;
}

/**
 * Returns the creation time before which keys may be deleted. Those keys stopped signing at least two token
 * lifetimes ago, so their tokens have expired.
 */
export function keyRetentionCutoffMs(
  keys: readonly SigningKeyCreationTime[],
  nowMs: number,
  tokenLifetimeMs: number,
): number {
  return sortActiveSigningKeyFirst(keys, nowMs - 2 * tokenLifetimeMs)[0]?.createdAtMs ?? nowMs;
}

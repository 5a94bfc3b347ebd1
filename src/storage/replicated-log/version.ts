import { type ByteReader, MalformedBytes } from '../../foundation/std/index.ts';

/**
 * The rules by which a log applies its entries. Replicas must agree on them at every index, so the version is
 * replicated state. An entry raises it once every member has announced that it knows the new one, and the
 * entries before that one keep their meaning. Compare etcd's cluster version.
 */
export const logVersions = {
  /** The last version that 0.10.0 knows. The byte limit of the deduplication table evicts whole keys. */
  first: 1,
  /** That of 0.11.0. The limit drops only results, and `replicate` writes snapshots with `v8.serialize`. */
  keptKeys: 2,
  /** Generated keys push out no others, and `replicate` refuses a result that JSON would change. */
  separateKeys: 3,
} as const;

export const latestLogVersion: number = logVersions.separateKeys;

export function readLogVersion(reader: ByteReader): number {
  const version = reader.varint();
  if (version > latestLogVersion) throw new MalformedBytes(`The log is of version ${version}.`);
  return version;
}

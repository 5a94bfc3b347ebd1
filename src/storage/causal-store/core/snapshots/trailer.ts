import { type ByteReader, type ByteWriter, MalformedBytes } from '../../../../foundation/std/index.ts';
import { readMemberVersion, writeMemberVersion } from '../../messages.ts';
import {
  readMemberAddress,
  readRecordId,
  readSequenceNumber,
  readVersionVector,
  writeRecordId,
  writeVersionVector,
} from '../../wire.ts';
import type { ClaimHistory } from '../data/claims.ts';
import type { Member, MemberVersion } from '../data/members.ts';
import type { Incarnation, ResubmittedRecordRange } from '../data/nodes.ts';
import type { RecordId } from '../data/record.ts';
import type { State } from '../data/state.ts';
import { advanceVersionVector, type VersionVector } from '../data/vector.ts';

/** All of a state except its keys. */
export interface SnapshotTrailer {
  readonly applied: VersionVector;
  readonly stable: VersionVector;
  /** The sequence of each incarnation's latest claim. */
  readonly latest: VersionVector;
  readonly horizon: number;
  readonly stampMax: number;
  readonly members: readonly Member[];
  readonly incarnations: readonly Incarnation[];
  readonly abandoned: readonly (readonly [string, RecordId])[];
  readonly vouched: readonly (readonly [string, ResubmittedRecordRange])[];
  readonly claims: readonly ClaimHistory[];
}

/** Without `hasInitialMembers`, the trailer leaves out what is known only from the configuration. */
export function snapshotTrailerOf(state: State, hasInitialMembers: boolean): SnapshotTrailer {
  const { applied, claims, table, stampMax, members, nodes } = state;
  return {
    applied,
    stable: claims.stable,
    latest: claims.latestClaims,
    horizon: table.horizon,
    stampMax,
    members: hasInitialMembers ? [...members.all()] : members.withoutInitial([...nodes.incarnations]),
    incarnations: [...nodes.incarnations],
    abandoned: [...nodes.abandoned],
    vouched: [...nodes.vouched],
    claims: [...claims.entries()],
  };
}

/** Merges the trailer's vectors, members, nodes and claims into a state. */
export function mergeSnapshotTrailer(state: State, trailer: SnapshotTrailer): void {
  for (const [origin, sequence] of trailer.applied) advanceVersionVector(state.applied, origin, sequence);
  for (const member of trailer.members) state.members.merge(member);
  for (const incarnation of trailer.incarnations) state.nodes.addIncarnation(incarnation);
  for (const [origin, by] of trailer.abandoned) state.nodes.abandon(origin, by);
  for (const [origin, range] of trailer.vouched) state.nodes.vouch(origin, range);

  for (const { claimer, origin, steps } of trailer.claims) {
    for (const { at, covers } of steps) {
      state.claims.add({ origin: claimer, sequence: at }, [{ origin, sequence: covers }]);
    }
  }
  state.claims.restore(trailer.stable, trailer.latest);
  state.forgetEnded();

  state.table.horizon = Math.max(state.table.horizon, trailer.horizon);
  state.stampMax = Math.max(state.stampMax, trailer.stampMax);
}

/** Returns the highest hybrid logical timestamp in the trailer. */
export function highestStampIn({ members, incarnations, stampMax, horizon }: SnapshotTrailer): number {
  const stamps = [
    ...members.flatMap(({ presence, binding }) => [presence.by.stamp, binding.by.stamp]),
    ...incarnations.map(({ stamp }) => stamp),
  ];
  return stamps.reduce((most, stamp) => Math.max(most, stamp), Math.max(stampMax, horizon));
}

export function writeSnapshotTrailer(to: ByteWriter, trailer: SnapshotTrailer): void {
  writeVersionVector(to, trailer.applied);
  writeVersionVector(to, trailer.stable);
  writeVersionVector(to, trailer.latest);
  to.varint(trailer.horizon);
  to.varint(trailer.stampMax);
  writeList(to, trailer.members, ({ address, presence, binding }) => {
    to.text(address);
    to.u8(presence.present ? 1 : 0);
    writeMemberVersion(to, presence.by);
    to.u8(binding.node === undefined ? 0 : 1);
    if (binding.node !== undefined) to.id(binding.node);
    writeMemberVersion(to, binding.by);
  });
  writeList(to, trailer.incarnations, (incarnation) => {
    to.id(incarnation.origin);
    to.id(incarnation.node);
    to.varint(incarnation.start);
    to.varint(incarnation.stamp);
  });
  writeList(to, trailer.abandoned, ([origin, by]) => {
    to.id(origin);
    writeRecordId(to, by);
  });
  writeList(to, trailer.vouched, ([origin, { upTo, by }]) => {
    to.id(origin);
    to.varint(upTo);
    writeRecordId(to, by);
  });
  writeList(to, trailer.claims, ({ claimer, origin, steps }) => {
    to.id(claimer);
    to.id(origin);
    writeList(to, steps, ({ at, covers }) => {
      to.varint(at);
      to.varint(covers);
    });
  });
}

/** Throws `MalformedBytes`. */
export function readSnapshotTrailer(reader: ByteReader): SnapshotTrailer {
  const applied = readVersionVector(reader);
  const stable = readVersionVector(reader);
  const latest = readVersionVector(reader);
  const horizon = reader.varint();
  const stampMax = reader.varint();
  const members = readList(reader, () => ({
    address: readMemberAddress(reader),
    presence: { present: reader.u8() === 1, by: readSet(reader) },
    binding: { node: reader.u8() === 1 ? reader.id() : undefined, by: readSet(reader) },
  }));
  const incarnations = readList(reader, () => ({
    origin: reader.id(),
    node: reader.id(),
    start: reader.varint(),
    stamp: reader.varint(),
  }));
  const abandoned = readList(reader, (): readonly [string, RecordId] => [
    reader.id(),
    readRecordId(reader),
  ]);
  const vouched = readList(reader, (): readonly [string, ResubmittedRecordRange] => [
    reader.id(),
    { upTo: readSequenceNumber(reader), by: readRecordId(reader) },
  ]);
  const claims = readList(reader, () => ({
    claimer: reader.id(),
    origin: reader.id(),
    steps: readList(reader, () => ({ at: readSequenceNumber(reader), covers: readSequenceNumber(reader) })),
  }));
  return { applied, stable, latest, horizon, stampMax, members, incarnations, abandoned, vouched, claims };
}

function writeList<T>(to: ByteWriter, items: readonly T[], write: (item: T) => void): void {
  to.varint(items.length);
  for (const item of items) write(item);
}

function readList<T>(reader: ByteReader, read: () => T): T[] {
  const count = reader.count(2);
  const items: T[] = [];
  for (let index = 0; index < count; index++) items.push(read());
  return items;
}

function readSet(reader: ByteReader): MemberVersion {
  const by = readMemberVersion(reader);
  if (by === undefined) throw new MalformedBytes('A register was set by no node.');
  return by;
}

import { type ByteReader, type ByteWriter, MalformedBytes } from '../../../foundation/std/index.ts';
import { readMembershipVersion, writeMembershipVersion } from '../messages.ts';
import {
  readMemberAddress,
  readRecordId,
  readSequenceNumber,
  readVersionVector,
  writeRecordId,
  writeVersionVector,
} from '../wire.ts';
import type { MembershipWriteVersion, ReplicaMember } from './members.ts';
import type { CausalRecordId } from './record.ts';
import type { State } from './state.ts';
import { advanceVersionVector, type VersionVector } from './vector.ts';

/** The last part of a snapshot: all of the state except its keys. */
export interface SnapshotTrailer {
  readonly applied: VersionVector;
  readonly stable: VersionVector;
  readonly horizon: number;
  readonly stampMax: number;
  readonly members: readonly ReplicaMember[];
  /** The highest hybrid logical timestamp in the snapshot. */
  readonly highestStamp: number;
  /** Merges the snapshot's members, nodes and progress reports into a state. */
  mergeInto(state: State): void;
}

export function writeSnapshotTrailer(to: ByteWriter, state: State): void {
  writeVersionVector(to, state.applied);
  writeVersionVector(to, state.claims.stable);
  writeVersionVector(to, state.claims.latestClaims);
  to.varint(state.table.horizon);
  to.varint(state.stampMax);
  writeList(to, [...state.members.all()], ({ address, presence, binding }) => {
    to.text(address);
    to.u8(presence.present ? 1 : 0);
    writeMembershipVersion(to, presence.by);
    to.u8(binding.node === undefined ? 0 : 1);
    if (binding.node !== undefined) to.id(binding.node);
    writeMembershipVersion(to, binding.by);
  });
  writeList(to, [...state.nodes.lives], (incarnation) => {
    to.id(incarnation.origin);
    to.id(incarnation.node);
    to.varint(incarnation.start);
    to.varint(incarnation.stamp);
  });
  writeList(to, [...state.nodes.abandoned], ([origin, by]) => {
    to.id(origin);
    writeRecordId(to, by);
  });
  writeList(to, [...state.nodes.vouched], ([origin, { upTo, by }]) => {
    to.id(origin);
    to.varint(upTo);
    writeRecordId(to, by);
  });
  writeList(to, [...state.claims.entries()], ({ claimer, origin, steps }) => {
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
  const abandoned = readList(reader, (): readonly [string, CausalRecordId] => [
    reader.id(),
    readRecordId(reader),
  ]);
  const vouched = readList(reader, () => ({
    origin: reader.id(),
    upTo: readSequenceNumber(reader),
    by: readRecordId(reader),
  }));
  const claims = readList(reader, () => ({
    claimer: reader.id(),
    origin: reader.id(),
    steps: readList(reader, () => ({ at: readSequenceNumber(reader), covers: readSequenceNumber(reader) })),
  }));
  const stamps = [
    ...members.flatMap(({ presence, binding }) => [presence.by.stamp, binding.by.stamp]),
    ...incarnations.map(({ stamp }) => stamp),
  ];
  return {
    applied,
    members,
    highestStamp: stamps.reduce((most, stamp) => Math.max(most, stamp), Math.max(stampMax, horizon)),
    stable,
    horizon,
    stampMax,
    mergeInto: (state) => {
      for (const [origin, sequence] of applied) advanceVersionVector(state.applied, origin, sequence);
      for (const member of members) state.members.merge(member);
      for (const incarnation of incarnations) state.nodes.addLife(incarnation);
      for (const [origin, by] of abandoned) state.nodes.abandon(origin, by);
      for (const { origin, upTo, by } of vouched) state.nodes.vouch(origin, { upTo, by });
      for (const { claimer, origin, steps } of claims) {
        for (const { at, covers } of steps) {
          state.claims.add({ origin: claimer, sequence: at }, [{ origin, sequence: covers }]);
        }
      }
      state.claims.restore(stable, latest);
      state.forgetEnded();
      state.table.horizon = Math.max(state.table.horizon, horizon);
      state.stampMax = Math.max(state.stampMax, stampMax);
    },
  };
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

function readSet(reader: ByteReader): MembershipWriteVersion {
  const by = readMembershipVersion(reader);
  if (by === undefined) throw new MalformedBytes('A register was set by no node.');
  return by;
}

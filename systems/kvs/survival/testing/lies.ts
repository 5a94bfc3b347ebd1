import type { Prng } from 'holdfast/std';
import { mutateBytes } from './mutation.ts';
import type { RoguePeer } from './rogue-peer.ts';
import {
  concatBytes,
  encodeId,
  encodeTestCausalRecord,
  encodeTestReplicationBatch,
  encodeTestVersionVector,
  encodeText,
  encodeUint8,
  recordKinds,
  varint,
} from './wire.ts';

const liesOfARound = 20;

/** The only kind of stream that replicas open. */
const snapshotStream = 1;

/**
 * The type tags of snapshot chunks: a chunk of writes, the final chunk, and a piece of the trailer that
 * follows the last writes.
 */
const chunkKinds = { entries: 1, end: 2, endPiece: 3 } as const;

/** Joins as a replica and sends randomly corrupted copies of earlier messages until the link is closed. */
export async function sendMutatedMessages(rogue: RoguePeer, prng: Prng): Promise<void> {
  const { ups } = rogue;
  const epoch = await rogue.enter();
  for (let count = 0; count < liesOfARound && rogue.ups === ups; count++) {
    const said = encodeTestReplicationBatch(epoch, [put(rogue), put(rogue)]);
    const heard = rogue.heard.get(1 + prng.below(6)) ?? said;
    const lie = mutateBytes(prng.chance(0.5) ? heard : said, prng);
    rogue.say(1 + prng.below(7), lie);
    if (!prng.chance(0.2)) continue;
    const chunk = lengthPrefixed(mutateBytes(singleChunkSnapshot([put(rogue)]), prng));
    await sendSnapshot(rogue, [prng.chance(0.8) ? chunk : mutateBytes(chunk, prng)], { epoch });
  }
  await rogue.again();
}

export interface SnapshotStreamHeaderOverrides {
  /** Defaults to the epoch under which the replica currently accepts records. */
  readonly epoch?: number;
  /** Whether the snapshot is complete, as for a joining replica. */
  readonly isWhole?: boolean;
}

/**
 * Sends these bytes as a snapshot, with backpressure, and ends the stream unless it should stay open.
 * Resolves to the peer's reason for closing the stream.
 */
export function sendSnapshot(
  rogue: RoguePeer,
  pieces: Iterable<Uint8Array>,
  head: SnapshotStreamHeaderOverrides & { readonly staysOpen?: boolean } = {},
): Promise<string> {
  const { epoch = rogue.epoch, isWhole = false, staysOpen = false } = head;
  const left = pieces[Symbol.iterator]();
  let next = left.next();
  return new Promise((resolve) => {
    const go = (): void => {
      while (next.done !== true) {
        if (stream?.write(next.value) !== true) return;
        next = left.next();
      }
      if (!staysOpen) stream?.end();
    };
    const stream = rogue.link.openStream(
      snapshotStream,
      concatBytes(varint(epoch), encodeUint8(isWhole ? 1 : 0)),
      {
        data: () => {},
        writable: go,
        closed: (reason = 'ended') => resolve(reason),
      },
    );
    if (stream === undefined) resolve('not opened');
    else go();
  });
}

/** Prefixes a chunk with its length, or with a false `length`. */
export function lengthPrefixed(chunk: Uint8Array, length = chunk.byteLength): Buffer {
  const head = Buffer.alloc(4);
  head.writeUInt32LE(length);
  return concatBytes(head, chunk);
}

/** Encodes a chunk of writes that is not the last. */
export function encodeSnapshotWritesChunk(writes: readonly Uint8Array[]): Buffer {
  return concatBytes(
    encodeUint8(chunkKinds.entries),
    ...writes.flatMap((each) => [varint(each.byteLength), each]),
  );
}

/** Encodes the final chunk of a snapshot or, unless `isLast`, a piece of its trailer. */
export function encodeFinalSnapshotChunk(end: Uint8Array, isLast = true): Buffer {
  return concatBytes(
    encodeSnapshotWritesChunk([]),
    varint(0),
    encodeUint8(isLast ? chunkKinds.end : chunkKinds.endPiece),
    end,
  );
}

/** Encodes a whole snapshot as one chunk. */
export function singleChunkSnapshot(
  writes: readonly Uint8Array[],
  parts: SnapshotTrailerFields = {},
): Buffer {
  return concatBytes(
    encodeSnapshotWritesChunk(writes),
    varint(0),
    encodeUint8(chunkKinds.end),
    varint(0),
    encodeTestSnapshotTrailer(parts),
  );
}

type Vector = Iterable<readonly [string, number]>;

export interface SnapshotTrailerFields {
  readonly applied?: Vector;
  readonly stable?: Vector;
  readonly claims?: Vector;
  readonly horizon?: number;
  readonly stampMax?: number;
  readonly members?: readonly Uint8Array[];
  readonly lives?: readonly Uint8Array[];
  readonly abandoned?: readonly Uint8Array[];
  readonly vouched?: readonly Uint8Array[];
  readonly steps?: readonly Uint8Array[];
}

/** Encodes the parts of a snapshot other than its writes. */
export function encodeTestSnapshotTrailer(parts: SnapshotTrailerFields = {}): Buffer {
  const { applied = [], stable = [], claims = [], horizon = 0, stampMax = 0 } = parts;
  const lists = [parts.members, parts.lives, parts.abandoned, parts.vouched, parts.steps];
  return concatBytes(
    ...[applied, stable, claims].map(encodeTestVersionVector),
    varint(horizon),
    varint(stampMax),
    ...lists.map((list = []) => concatBytes(varint(list.length), ...list)),
  );
}

/** The write that last set whether an address is a member, or which node is bound to it. */
export interface MembershipWriteVersion {
  readonly rank?: number;
  readonly stamp: number;
  readonly origin: string;
  readonly sequence?: number;
}

export function encodeSnapshotMemberEntry(
  address: string,
  isPresent: boolean,
  by: MembershipWriteVersion,
): Buffer {
  const { rank = 2, stamp, origin, sequence = 1 } = by;
  const set = concatBytes(
    encodeUint8(1),
    encodeUint8(rank),
    varint(stamp),
    encodeText(origin),
    varint(sequence),
  );
  return concatBytes(
    encodeText(address),
    encodeUint8(isPresent ? 1 : 0),
    set,
    encodeUint8(1),
    encodeId(origin),
    set,
  );
}

export function encodeSnapshotIncarnationEntry(
  origin: string,
  node: string,
  start: number,
  stamp: number,
): Buffer {
  return concatBytes(encodeId(origin), encodeId(node), varint(start), varint(stamp));
}

/**
 * Encodes a progress report (a claim): at its own sequence number `at`, `claimer` had applied the records of
 * `origin` up to `covers`.
 */
export function encodeSnapshotProgressEntry(
  claimer: string,
  origin: string,
  at: number,
  covers: number,
): Buffer {
  return concatBytes(encodeId(claimer), encodeId(origin), varint(1), varint(at), varint(covers));
}

function put(rogue: RoguePeer): Uint8Array {
  const sequence = rogue.sequence++;
  const head = { origin: rogue.origin, sequence, stamp: Date.now() * 1024 + sequence };
  return encodeTestCausalRecord(
    recordKinds.put,
    head,
    concatBytes(encodeText('rogue'), encodeText('"rogue"')),
  );
}

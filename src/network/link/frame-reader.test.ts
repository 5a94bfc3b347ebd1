import { describe, expect, it } from 'vitest';
import { Prng } from '../../foundation/std/index.ts';
import { FrameReader } from './frame-reader.ts';
import { OutgoingFrameBuffer } from './outbox.ts';
import { frameHeaderBytes, frameHeaderProblem, linkFrameTypes, magic, readU16, readU32 } from './wire.ts';

const seed = Number(process.env.SEED ?? 1);
const payloadBytesMax = 1000;

interface Frame {
  readonly type: number;
  readonly kind: number;
  readonly id: number;
  readonly payload: string;
}

/** Feeds chunks to a reader. Payloads are inspected only at the end, to prove that they do not change. */
function read(
  chunks: readonly Uint8Array[],
  stopAfter = Number.POSITIVE_INFINITY,
): { frames: Frame[]; problem: string | undefined } {
  const reader = new FrameReader(payloadBytesMax);
  const taken: { type: number; kind: number; id: number; payload: Uint8Array }[] = [];
  let problem: string | undefined;
  for (const chunk of chunks) {
    const found = reader.push(chunk, {
      frame: (type, kind, id, payload) => {
        taken.push({ type, kind, id, payload });
        if (taken.length >= stopAfter) reader.stop();
      },
    });
    if (problem === undefined) problem = found;
    else expect(found, 'a problem is said once').toBeUndefined();
  }
  const frames = taken.map(({ payload, ...frame }) => ({
    ...frame,
    payload: Buffer.from(payload).toString('hex'),
  }));
  return { frames, problem };
}

/** A simple reference parser that reads all bytes at once. */
function expected(bytes: Uint8Array): { frames: Frame[]; problem: boolean } {
  const frames: Frame[] = [];
  for (let at = 0; at < Math.min(magic.length, bytes.length); at++) {
    if (bytes[at] !== magic[at]) return { frames, problem: true };
  }
  let at = magic.length;
  while (bytes.length - at >= frameHeaderBytes) {
    const length = readU32(bytes, at);
    const [type, zero] = [bytes[at + 4] as number, bytes[at + 5] as number];
    const [kind, id] = [readU16(bytes, at + 6), readU32(bytes, at + 8)];
    if (frameHeaderProblem(type, zero, kind, id, length) !== undefined || length > payloadBytesMax) {
      return { frames, problem: true };
    }
    const start = at + frameHeaderBytes;
    if (start + length > bytes.length) break;
    const payload = Buffer.from(bytes.subarray(start, start + length)).toString('hex');
    frames.push({ type, kind, id, payload });
    at = start + length;
  }
  return { frames, problem: false };
}

/** Frames as a peer would send them. */
function validStream(prng: Prng): Uint8Array {
  const out = new OutgoingFrameBuffer();
  out.put(magic);
  for (let index = prng.below(30); index >= 0; index--) {
    const payload = prng.bytes(prng.chance(0.3) ? 0 : prng.below(prng.chance(0.1) ? payloadBytesMax : 50));
    const [kind, id] = [prng.below(0x1_0000), prng.u32()];
    const { message, request, streamData, heartbeat, credit } = linkFrameTypes;
    const type = [message, request, streamData, heartbeat, credit][prng.below(5)];
    if (type === message) out.frame(message, kind, 0, payload);
    else if (type === request) out.frame(request, kind, id, payload);
    else if (type === streamData) out.frame(streamData, 0, id, payload);
    else if (type === heartbeat) out.frame(heartbeat);
    else out.frame(credit, 0, id, prng.bytes(4));
  }
  const pieces: Uint8Array[] = [];
  for (let piece = out.take(); piece !== undefined; piece = out.take()) pieces.push(piece);
  return new Uint8Array(Buffer.concat(pieces));
}

function chunked(prng: Prng, bytes: Uint8Array): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  const most = [1, 3, 20, 200, 5000][prng.below(5)] ?? 1;
  for (let at = 0; at < bytes.length;) {
    const chunk = bytes.slice(at, at + 1 + prng.below(most));
    chunks.push(chunk);
    at += chunk.length;
  }
  return chunks;
}

/** Randomly changes, deletes, inserts, duplicates or truncates bytes. */
function mutated(prng: Prng, bytes: Uint8Array): Uint8Array {
  const list = [...bytes];
  for (let count = 1 + prng.below(3); count > 0; count--) {
    const at = prng.below(list.length + 1);
    const how = prng.below(5);
    if (how === 0 && at < list.length) list[at] = prng.below(256);
    else if (how === 1) list.splice(at, 1 + prng.below(20));
    else if (how === 2) list.splice(at, 0, ...prng.bytes(1 + prng.below(20)));
    else if (how === 3) list.splice(at, 0, ...list.slice(at, at + 1 + prng.below(40)));
    else list.length = at;
  }
  return new Uint8Array(list);
}

describe('FrameReader', () => {
  it('matches a reference parser on valid and corrupted input, however it is split', () => {
    const prng = new Prng(seed);
    let problems = 0;
    for (let round = 0; round < 1000; round++) {
      const valid = validStream(prng);
      const bytes = prng.chance(0.7) ? mutated(prng, valid) : valid;
      const { frames, problem } = read(chunked(prng, bytes));
      const right = expected(bytes);
      expect(frames, `round ${round} of seed ${seed}`).toEqual(right.frames);
      expect(problem !== undefined, `round ${round} of seed ${seed}`).toBe(right.problem);
      if (problem !== undefined) problems++;
    }
    expect(problems).toBeGreaterThan(150);
  });

  it('matches the reference parser on random bytes', () => {
    const prng = new Prng(seed);
    for (let round = 0; round < 500; round++) {
      const noise = prng.bytes(1 + prng.below(200));
      const bytes = prng.chance(0.5) ? new Uint8Array([...magic, ...noise]) : noise;
      const { frames, problem } = read(chunked(prng, bytes));
      const right = expected(bytes);
      expect(frames).toEqual(right.frames);
      expect(problem !== undefined).toBe(right.problem);
    }
  });

  it('delivers nothing after it was stopped', () => {
    const prng = new Prng(seed);
    for (let round = 0; round < 200; round++) {
      const bytes = validStream(prng);
      const { frames } = read(chunked(prng, bytes), 2);
      expect(frames).toEqual(expected(bytes).frames.slice(0, 2));
    }
  });

  it('returns payloads as views, and copies only those that span chunks', () => {
    const out = new OutgoingFrameBuffer();
    out.put(magic);
    out.frame(linkFrameTypes.message, 1, 0, new Uint8Array([1, 2, 3]));
    const bytes = out.take() as Uint8Array;
    const payloads: Uint8Array[] = [];
    const sink = {
      frame: (_: number, __: number, ___: number, payload: Uint8Array) => void payloads.push(payload),
    };
    new FrameReader(100).push(bytes, sink);
    const split = new FrameReader(100);
    split.push(bytes.subarray(0, bytes.length - 1), sink);
    split.push(bytes.subarray(bytes.length - 1), sink);
    expect(payloads.map((payload) => [...payload])).toEqual([
      [1, 2, 3],
      [1, 2, 3],
    ]);
    expect(payloads[0]?.buffer).toBe(bytes.buffer);
    expect(payloads[1]?.buffer).not.toBe(bytes.buffer);
  });

  it('rejects a frame over the size limit and stops reading', () => {
    const out = new OutgoingFrameBuffer();
    out.put(magic);
    out.frame(linkFrameTypes.message, 1, 0, new Uint8Array(101));
    const reader = new FrameReader(100);
    expect(reader.push(out.take() as Uint8Array, { frame: () => {} })).toBe(
      'sent a frame of 101 bytes, over the bound of 100',
    );
    expect(reader.stopped).toBe(true);
  });
});

import { crc32 } from 'node:zlib';
import { assert } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';

/**
 * The on-disk format of a journal. All numbers are little-endian; every checksum is zlib's CRC-32.
 *
 * A block, 32 bytes: magic (8 letters), version (u32), two numbers (u64, u64), checksum of all before it. A
 * frame: checksum (u32) of all after it, length of the payload (u32, its top bit marks the first frame of a
 * write), sequence number (the low 32 bits), payload.
 *
 * A segment is a block (its number, the sequence number of its first record), frames, and zeros to its end. A
 * snapshot is a block (its position, 0), a frame for each chunk, numbered from 0, and at its very end a block
 * (number of chunks, bytes of the whole file).
 */
export const journalFormatVersion = 1;
export const headerBlockBytes = 32;
export const journalFrameHeaderBytes = 12;

export type HeaderBlockMagic = 'HFsegmnt' | 'HFsnapsh' | 'HFsnpend';

/** The bit of the length field that marks the first record of a write. */
const openingBit = 0x8000_0000;
const lengthMask = 0x7fff_ffff;

export function writeHeaderBlock(
  into: DataView,
  magic: HeaderBlockMagic,
  one: number,
  other: number,
): void {
  for (let index = 0; index < 8; index++) into.setUint8(index, magic.charCodeAt(index));
  into.setUint32(8, journalFormatVersion, true);
  setU64(into, 12, one);
  setU64(into, 20, other);
  into.setUint32(28, crc32(new Uint8Array(into.buffer, into.byteOffset, 28)), true);
}

export type ReadHeaderBlockResult =
  | { readonly kind: 'block'; readonly one: number; readonly other: number }
  | { readonly kind: 'zeros' }
  | { readonly kind: 'newer'; readonly version: number }
  | { readonly kind: 'wrong'; readonly what: string };

/** `what` describes the problem in a phrase. A truncated block is invalid too. */
export function readHeaderBlock(bytes: Uint8Array, magic: HeaderBlockMagic): ReadHeaderBlockResult {
  if (isAllZeroBytes(bytes)) return { kind: 'zeros' };
  if (bytes.byteLength < headerBlockBytes) return { kind: 'wrong', what: 'a header that is cut off' };
  const view = dataViewOf(bytes);
  const sum = crc32(bytes.subarray(0, 28));
  if (view.getUint32(28, true) !== sum) return { kind: 'wrong', what: 'a header with a wrong checksum' };
  const found = String.fromCharCode(...bytes.subarray(0, 8));
  if (found !== magic) return { kind: 'wrong', what: `a header of something else (${found})` };
  const itsVersion = view.getUint32(8, true);
  if (itsVersion > journalFormatVersion) return { kind: 'newer', version: itsVersion };
  return { kind: 'block', one: getU64(view, 12), other: getU64(view, 20) };
}

/** Writes a frame at `offset` and returns where it ends. `bytes` and `view` are of the same memory. */
export function writeJournalFrame(
  into: { readonly bytes: Uint8Array; readonly view: DataView },
  offset: number,
  frame: { readonly payload: Uint8Array; readonly sequence: number; readonly opens: boolean },
): number {
  const { payload, sequence, opens } = frame;
  const end = offset + journalFrameHeaderBytes + payload.byteLength;
  into.view.setUint32(offset + 4, opens ? payload.byteLength + openingBit : payload.byteLength, true);
  into.view.setUint32(offset + 8, sequence, true);
  into.bytes.set(payload, offset + journalFrameHeaderBytes);
  into.view.setUint32(offset, crc32(into.bytes.subarray(offset + 4, end)), true);
  return end;
}

/** Returns the payload's length, 0 where zeros mark the end of the frames, or undefined if it is invalid. */
export function journalFramePayloadLength(view: DataView, offset: number): number | undefined {
  const word = view.getUint32(offset + 4, true);
  const length = word & lengthMask;
  if (word !== 0 && length === 0) return undefined;
  return length > limits.recordBytesMax ? undefined : length;
}

/**
 * Whether the frame at `offset` opens a write. The frame after a header does not, as it shares that write.
 */
export function isFirstFrameOfBatch(view: DataView, offset: number): boolean {
  return view.getUint32(offset + 4, true) >= openingBit;
}

/** Validates the complete frame at `offset`. Returns the problem, or undefined if there is none. */
export function validateJournalFrame(
  bytes: Uint8Array,
  view: DataView,
  at: { readonly offset: number; readonly end: number; readonly sequence: number },
): string | undefined {
  const { offset, end, sequence } = at;
  if (view.getUint32(offset, true) !== crc32(bytes.subarray(offset + 4, end))) {
    return 'a record with a wrong checksum';
  }
  const found = view.getUint32(offset + 8, true);
  return found === sequence >>> 0 ? undefined : `record ${found} where ${sequence} should be`;
}

/**
 * Whether `bytes` contains an intact first frame of a write, numbered later than `sequence`. If so, the frame
 * at `sequence` was once written completely, because each write waits for the previous one. Payloads may be
 * full of apparent headers, each with megabytes to checksum, so past a limit it conservatively returns true.
 */
export function containsFrameOfLaterBatch(bytes: Uint8Array, sequence: number): boolean {
  const view = dataViewOf(bytes);
  const framesMax = Math.ceil(bytes.byteLength / (journalFrameHeaderBytes + 1));
  let summedBytes = 0;
  for (let offset = 0; offset + journalFrameHeaderBytes < bytes.byteLength; offset++) {
    if (!isFirstFrameOfBatch(view, offset)) continue;
    const later = (view.getUint32(offset + 8, true) - sequence) >>> 0;
    if (later === 0 || later > framesMax) continue;
    const length = journalFramePayloadLength(view, offset);
    const end = offset + journalFrameHeaderBytes + (length ?? 0);
    if (length === undefined || end > bytes.byteLength) continue;
    summedBytes += end - offset;
    if (summedBytes > limits.searchBytesMax) return true;
    if (validateJournalFrame(bytes, view, { offset, end, sequence: sequence + later }) === undefined)
      return true;
  }
  return false;
}

export function dataViewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export const zeroBytes: Uint8Array = new Uint8Array(limits.zeroBytesMax);

export function isAllZeroBytes(bytes: Uint8Array): boolean {
  for (let from = 0; from < bytes.byteLength; from += zeroBytes.byteLength) {
    const part = bytes.subarray(from, from + zeroBytes.byteLength);
    if (Buffer.compare(part, zeroBytes.subarray(0, part.byteLength)) !== 0) return false;
  }
  return true;
}

function setU64(view: DataView, offset: number, value: number): void {
  assert(Number.isSafeInteger(value) && value >= 0, 'a number in a header is whole and not negative');
  view.setBigUint64(offset, BigInt(value), true);
}

function getU64(view: DataView, offset: number): number {
  return Number(view.getBigUint64(offset, true));
}

import type { DiskFile } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import { awaitDiskOperation, type DiskCoroutine } from '../steps.ts';
import {
  dataViewOf,
  headerBlockBytes,
  isAllZeroBytes,
  isFirstFrameOfBatch,
  journalFrameHeaderBytes,
  journalFramePayloadLength,
  validateJournalFrame,
} from '../wire.ts';

export interface ReadJournalFramesResult {
  /** Sequence number of the first frame that was not read. */
  readonly sequence: number;
  /** The offset of that frame, or where it would be. */
  readonly offset: number;
  /** The offset of the write that contained the last frame read. */
  readonly lastWrite: number;
  /**
   * A phrase that says why reading stopped. Undefined if it stopped normally: at frame `until`, at the zero
   * padding or at the end of the file.
   */
  readonly problem: string | undefined;
}

export type RecordVisitor = (payload: Uint8Array, sequence: number) => void;

/**
 * Reads the frames of a file up to the one numbered `until`. Any bytes beyond it are ignored. The payloads
 * are views into the read buffer.
 */
export function* readJournalFrames(
  file: DiskFile,
  range: { readonly first: number; readonly until: number },
  visit: RecordVisitor,
): DiskCoroutine<ReadJournalFramesResult> {
  let offset = headerBlockBytes;
  let sequence = range.first;
  let lastWrite = 0;
  let wanted: number = limits.readBytes;
  while (sequence < range.until) {
    const position = offset;
    const length = wanted;
    const bytes = yield* awaitDiskOperation<Uint8Array>((done) => file.read(position, length, done));
    const visited = visitFrames(bytes, { first: sequence, until: range.until }, visit);
    if (visited.lastWrite !== undefined) lastWrite = offset + visited.lastWrite;
    offset += visited.length;
    sequence = visited.sequence;
    if (visited.end !== 'cut') return { sequence, offset, lastWrite, problem: visited.end };
    if (bytes.byteLength < wanted) {
      const problem = isAllZeroBytes(bytes.subarray(visited.length))
        ? undefined
        : 'a record that is cut off';
      return { sequence, offset, lastWrite, problem };
    }
    // The truncated frame is read again from its start, in full.
    wanted = Math.max(limits.readBytes, visited.cutBytes);
  }
  return { sequence, offset, lastWrite, problem: undefined };
}

interface Visited {
  readonly sequence: number;
  /** Total length of the complete frames. */
  readonly length: number;
  /** The offset of the last frame that begins a write. */
  readonly lastWrite: number | undefined;
  /**
   * Undefined if all wanted or available frames were read, `cut` if the bytes end within a frame, or else the
   * problem.
   */
  readonly end: 'cut' | string | undefined;
  /** Size of the truncated frame, as far as it is known. */
  readonly cutBytes: number;
}

function visitFrames(
  bytes: Uint8Array,
  range: { readonly first: number; readonly until: number },
  visit: RecordVisitor,
): Visited {
  const view = dataViewOf(bytes);
  let sequence = range.first;
  let offset = 0;
  let lastWrite: number | undefined;
  const ended = (end: Visited['end'], cutBytes = 0): Visited => {
    return { sequence, length: offset, lastWrite, end, cutBytes };
  };
  while (sequence < range.until) {
    if (offset + journalFrameHeaderBytes > bytes.byteLength) return ended('cut', journalFrameHeaderBytes);
    const length = journalFramePayloadLength(view, offset);
    if (length === 0) return ended(undefined);
    if (length === undefined) return ended('a record with an impossible length');
    const end = offset + journalFrameHeaderBytes + length;
    if (end > bytes.byteLength) return ended('cut', journalFrameHeaderBytes + length);
    const problem = validateJournalFrame(bytes, view, { offset, end, sequence });
    if (problem !== undefined) return ended(problem);
    if (isFirstFrameOfBatch(view, offset)) lastWrite = offset;
    visit(bytes.subarray(offset + journalFrameHeaderBytes, end), sequence);
    sequence++;
    offset = end;
  }
  return ended(undefined);
}

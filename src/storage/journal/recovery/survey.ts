import type { DiskFile } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';
import { segmentFileName } from '../names.ts';
import { type JournalLocation, withFile } from '../place.ts';
import { awaitDiskOperation, type DiskCoroutine } from '../steps.ts';
import { headerBlockBytes, isAllZeroBytes, readHeaderBlock } from '../wire.ts';

/** A segment that has records, or is damaged where it should have some. */
export type InspectedJournalSegment =
  | { readonly kind: 'begun'; readonly number: number; readonly first: number }
  | { readonly kind: 'damaged'; readonly number: number; readonly what: string };

export type SegmentHeaderResult =
  | InspectedJournalSegment
  /** The segment has only zeros: it was preallocated but never written. */
  | { readonly kind: 'unused'; readonly number: number }
  | { readonly kind: 'newer'; readonly number: number; readonly version: number };

/** Reads the header of a segment. */
export function* readSegmentHeader(
  place: JournalLocation,
  number: number,
): DiskCoroutine<SegmentHeaderResult> {
  return yield* withFile(place, segmentFileName(number), (file) => surveyFile(file, number));
}

function* surveyFile(file: DiskFile, number: number): DiskCoroutine<SegmentHeaderResult> {
  const bytes = yield* awaitDiskOperation<Uint8Array>((done) => file.read(0, headerBlockBytes, done));
  const block = readHeaderBlock(bytes, 'HFsegmnt');
  switch (block.kind) {
    case 'block':
      if (block.one === number) return { kind: 'begun', number, first: block.other };
      return { kind: 'damaged', number, what: `the header of segment ${block.one}` };
    case 'zeros':
      if (yield* isFileZeroFromOffset(file, bytes.byteLength)) return { kind: 'unused', number };
      return { kind: 'damaged', number, what: 'zeros where the header should be' };
    case 'newer':
      return { kind: 'newer', number, version: block.version };
    case 'wrong':
      return { kind: 'damaged', number, what: block.what };
  }
}

export function* isFileZeroFromOffset(file: DiskFile, offset: number): DiskCoroutine<boolean> {
  for (let position = offset; ; position += limits.readBytes) {
    const from = position;
    const bytes = yield* awaitDiskOperation<Uint8Array>((done) => file.read(from, limits.readBytes, done));
    if (!isAllZeroBytes(bytes)) return false;
    if (bytes.byteLength < limits.readBytes) return true;
  }
}

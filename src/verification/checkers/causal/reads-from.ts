import type { ViolationEvidence } from './evidence.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';
import { isDelete, isRead, operationCodes } from './operation.ts';

/**
 * Computes the reads-from relation (`wr`): for each read, the write whose value it returned. A read that
 * found nothing has a writer only if the store reported which delete it saw. Other not-found reads have
 * `noOperationIndex`, and absent.ts examines them. `bad` is a violation that a single read shows by itself.
 */
export function computeReadsFrom(layout: SessionOrderedHistory): {
  readonly source: Int32Array;
  readonly bad?: ViolationEvidence;
} {
  const source = new Int32Array(layout.count).fill(noOperationIndex);
  for (let read = 0; read < layout.count; read++) {
    const mark = elementAt(layout.mark, read);
    const kind = elementAt(layout.code, read);
    if (!isRead(kind) || mark === noOperationIndex) continue;

    const write = elementAt(layout.writer, mark);
    const foundNothing = kind === operationCodes.absent;
    const isWritten =
      write !== noOperationIndex && isDelete(elementAt(layout.code, write)) === foundNothing;
    if (!isWritten) return { source, bad: { type: 'unwritten', read } };

    if (elementAt(layout.key, write) !== elementAt(layout.key, read)) {
      return { source, bad: { type: 'wrong-key', read, write } };
    }
    source[read] = write;
  }
  return { source };
}

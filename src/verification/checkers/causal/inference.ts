import type { VectorClocks } from './clocks.ts';
import { elementAt, IntList, noOperationIndex } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';
import { isDelete } from './operation.ts';
import { WriteVisibilityIndex } from './visible.ts';
import { forEachReadGroupByKeyAndSession } from './walk.ts';
import { writesWithUnknownOutcome } from './writes.ts';

/** Ordering edges between writes: `from[i]` comes before `to[i]`, because of what `read[i]` returned. */
export interface InferredWriteOrderEdges {
  readonly from: IntList;
  readonly to: IntList;
  readonly read: IntList;
}

/**
 * The orders between writes that the reads imply (AWDIT, section 4: saturation): a read that returned `to`,
 * with another write `from` of the same key in its causal past, puts `from` before `to`. Of each session only
 * the last such write is reported, and no order that happens-before already implies: the others follow.
 *
 * A get that found nothing and may have seen several deletes saw one of them, which is not after the read. It
 * is represented by a stand-in delete, numbered after the operations. The read's past comes before the
 * stand-in, which comes before any value returned by a read that has this read in its past. It is not ordered
 * against other deletes, since it may be one of them.
 *
 * @param source For an unsettled read, the stand-in for the delete that it saw.
 */
export function inferWriteOrderEdges(
  layout: SessionOrderedHistory,
  source: Int32Array,
  clocks: VectorClocks,
  acknowledged: WriteVisibilityIndex,
  unsettled: Int32Array,
): InferredWriteOrderEdges {
  const { count } = layout;
  const inferred = emptyEdges();
  const unknown = writesWithUnknownOutcome(layout, source);
  const inPast = unsettled.filter((read) => !layout.isFinal(read));
  const seenDeletes = new WriteVisibilityIndex(layout, inPast, source);

  /**
   * For the reads of one key and session, infers that each write in a read's causal past precedes the write
   * that the read returned. This is the checker's innermost loop. It processes the writes of one session at a
   * time, so that its cursors stay in registers.
   */
  function orderBefore(visible: WriteVisibilityIndex, key: number, reads: Int32Array): void {
    const { where, writes } = visible;
    const runEnd = elementAt(visible.first, key + 1);
    for (let run = elementAt(visible.first, key); run < runEnd; run++) {
      const session = elementAt(visible.session, run);
      const start = elementAt(visible.start, run);
      const end = elementAt(visible.start, run + 1);

      let cursor = start;
      for (let index = 0; index < reads.length; index++) {
        const read = elementAt(reads, index);
        const entry = clocks.entry(read, session);
        while (cursor < end && elementAt(where, cursor) <= entry) cursor++;
        if (cursor === start) continue;

        const seen = elementAt(source, read);
        // The order need not be recorded if happens-before already implies it, through the operation at which
        // the write becomes visible.
        const isImplied = seen < count && elementAt(where, cursor - 1) <= clocks.entry(seen, session);
        if (isImplied || elementAt(writes, cursor - 1) === seen) continue;

        inferred.from.push(elementAt(writes, cursor - 1));
        inferred.to.push(seen);
        inferred.read.push(read);
      }
    }
  }

  const hasSeenValue = (read: number): boolean =>
    !isDelete(elementAt(layout.code, elementAt(source, read)));
  const settled = layout.filter(
    (read) => elementAt(source, read) !== noOperationIndex && elementAt(source, read) < count,
  );
  forEachReadGroupByKeyAndSession(layout, settled, (key, reads) => {
    orderBefore(acknowledged, key, reads);
    orderBefore(unknown, key, reads);
    orderBefore(seenDeletes, key, reads.filter(hasSeenValue));
  });

  const bound = readsWhoseStandInPrecedesWrite(unsettled, inferred, count);
  forEachReadGroupByKeyAndSession(layout, bound, (key, reads) => {
    orderBefore(acknowledged, key, reads);
    orderBefore(unknown, key, reads);
  });
  return inferred;
}

export function splitEdgesByKey(
  layout: SessionOrderedHistory,
  inferred: InferredWriteOrderEdges,
): Iterable<InferredWriteOrderEdges> {
  const edgesOfKey = new Map<number, InferredWriteOrderEdges>();
  for (const [index, read] of inferred.read.view().entries()) {
    const key = elementAt(layout.key, read);
    const edges = edgesOfKey.get(key) ?? emptyEdges();
    edgesOfKey.set(key, edges);

    edges.from.push(inferred.from.at(index));
    edges.to.push(inferred.to.at(index));
    edges.read.push(read);
  }
  return edgesOfKey.values();
}

function emptyEdges(): InferredWriteOrderEdges {
  return { from: new IntList(), to: new IntList(), read: new IntList() };
}

/**
 * Selects the unsettled reads whose stand-in delete precedes a write. Most stand-ins precede none and so
 * cannot be on a cycle, so their predecessors are omitted.
 */
function readsWhoseStandInPrecedesWrite(
  unsettled: Int32Array,
  inferred: InferredWriteOrderEdges,
  operationCount: number,
): Int32Array {
  const precedesWrite = new Uint8Array(unsettled.length);
  for (const from of inferred.from.view()) {
    if (from >= operationCount) precedesWrite[from - operationCount] = 1;
  }

  return unsettled.filter((_, standIn) => precedesWrite[standIn] === 1);
}

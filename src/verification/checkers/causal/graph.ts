import { groupIndexes, type IndexGroups } from './grouping.ts';
import type { InferredWriteOrderEdges } from './inference.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';

/**
 * The ordering edges that every commit order must contain: session order, reads-from and the inferred write
 * order, stored as the predecessors of each operation. The nodes after the operations are placeholder deletes
 * (see inference.ts), one for each not-found read that more than one delete could explain. The history is
 * causally consistent exactly when the graph has no cycle (AWDIT, section 4).
 */
export class OperationOrderGraph {
  readonly layout: SessionOrderedHistory;
  readonly source: Int32Array;
  /** The not-found reads that more than one delete could explain. */
  readonly unsettled: Int32Array;
  readonly count: number;
  readonly #from: Int32Array;
  readonly #read: Int32Array;
  /** For each operation, the offset at which its inferred predecessors begin. */
  readonly #first: Int32Array;
  /** Built lazily, because only the explanation of a violation searches from a write to its reads. */
  #readers: IndexGroups | undefined;

  constructor(
    layout: SessionOrderedHistory,
    source: Int32Array,
    unsettled: Int32Array = new Int32Array(0),
    inferred?: InferredWriteOrderEdges,
  ) {
    this.layout = layout;
    this.source = source;
    this.unsettled = unsettled;
    this.count = layout.count + unsettled.length;

    const { order, start } = groupIndexes(inferred?.to.view() ?? new Int32Array(0), this.count);
    this.#first = start;
    this.#from = order.map((index) => (inferred as InferredWriteOrderEdges).from.at(index));
    this.#read = order.map((index) => (inferred as InferredWriteOrderEdges).read.at(index));
  }

  /**
   * Returns an operation's predecessor by index: 0 is the previous operation of its session, 1 the write that
   * it read, and the rest are inferred. `noOperationIndex` means that this one is absent, and undefined ends
   * the list.
   */
  predecessor(operation: number, index: number): number | undefined {
    if (index === 0)
      return this.isOperation(operation) ? elementAt(this.layout.previous, operation) : noOperationIndex;
    if (index === 1)
      return this.isOperation(operation) ? elementAt(this.source, operation) : noOperationIndex;
    const edge = elementAt(this.#first, operation) + index - 2;
    return edge < elementAt(this.#first, operation + 1) ? elementAt(this.#from, edge) : undefined;
  }

  /** Returns the read from which a predecessor was inferred. Inferred predecessors have indexes from 2 on. */
  reasonOf(operation: number, index: number): number {
    return elementAt(this.#read, elementAt(this.#first, operation) + index - 2);
  }

  /**
   * Returns the reads that saw this write. For a placeholder delete, that is the read that it was added for.
   */
  readersOf(operation: number): Int32Array {
    const { count } = this.layout;
    const standIn = operation - count;
    if (standIn >= 0) return this.unsettled.subarray(standIn, standIn + 1);

    // Reads that saw no write of the history form a last group, which is never visited.
    const groupOf = (write: number): number => (write >= 0 && write < count ? write : count);
    this.#readers ??= groupIndexes(this.source.map(groupOf), count + 1);
    const { order, start } = this.#readers;
    return order.subarray(elementAt(start, operation), elementAt(start, operation + 1));
  }

  isOperation(operation: number): boolean {
    return operation < this.layout.count;
  }
}

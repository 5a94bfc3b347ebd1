import { must } from '../../../foundation/std/index.ts';
import type { UnexplainedNotFoundRead } from './absent.ts';
import type { OperationOrderGraph } from './graph.ts';
import { elementAt } from './ints.ts';
import { limits } from './limits.ts';
import { isDelete, isRead } from './operation.ts';
import { type OrderingEdge, pathToSearchOrigin } from './paths.ts';
import { GraphSearch } from './search.ts';

/** The proof that a history is inconsistent: a few operations, and why each precedes the next. */
export type ViolationEvidence =
  | { readonly type: 'unwritten'; readonly read: number }
  | { readonly type: 'wrong-key'; readonly read: number; readonly write: number }
  | { readonly type: 'diverged'; readonly one: number; readonly other: number }
  /** A cycle of operations that depend on each other. */
  | { readonly type: 'circular'; readonly links: readonly OrderingEdge[] }
  /**
   * The read found nothing, although a put of the key is in its causal past and no delete can explain that.
   */
  | { readonly type: 'lost'; readonly past: readonly OrderingEdge[] }
  | StaleReadEvidence
  | WriteConflictEvidence;

/**
 * Evidence of a stale read. The path `past` ends with the read, and the path `later` begins with the write
 * that it saw. A write that is causally between that write and the read overwrote the value.
 */
export interface StaleReadEvidence {
  readonly type: 'overwritten';
  readonly later: readonly OrderingEdge[];
  readonly past: readonly OrderingEdge[];
}

/** Evidence that the required orders between writes form a cycle. */
export interface WriteConflictEvidence {
  readonly type: 'conflict';
  readonly orders: readonly CycleEdge[];
}

/** One ordering in a cycle and, if it was inferred from a read, the causal path to that read. */
export interface CycleEdge {
  readonly link: OrderingEdge;
  readonly past?: readonly OrderingEdge[];
}

/** The shortest happens-before cycle that includes one of these reads and the write that it saw. */
export function shortestCausalCycle(
  graph: OperationOrderGraph,
  reads: Iterable<number>,
): ViolationEvidence {
  let best: readonly OrderingEdge[] | undefined;
  let tried = 0;
  for (const read of reads) {
    if (best !== undefined) tried++;
    if (tried > limits.cyclesMax) break;

    const write = elementAt(graph.source, read);
    const linksMax = (best?.length ?? graph.count + 1) - 2;
    const search = new GraphSearch(graph, write, 'back').widen(linksMax, read);
    if (!search.hasFound(read)) continue;

    best = [
      { from: write, to: read, why: { type: 'reads-from' } },
      ...pathToSearchOrigin(graph, search, read),
    ];
  }
  return { type: 'circular', links: must(best, 'a cycle among the reads that the sweep did not reach') };
}

/** Returns the shortest proof that a put of the key is in the causal past of a read that found nothing. */
export function lostWriteViolationEvidence(
  graph: OperationOrderGraph,
  reads: readonly UnexplainedNotFoundRead[],
): ViolationEvidence {
  let best: readonly OrderingEdge[] | undefined;
  for (const { read, values } of reads) {
    const search = new GraphSearch(graph, read, 'back').widen((best?.length ?? graph.count + 1) - 1);
    for (const value of isKeyEverDeleted(graph, read) ? values : writesOf(graph, read)) {
      const isBetter = search.hasFound(value) && search.linksTo(value) < (best?.length ?? graph.count);
      if (isBetter) best = pathToSearchOrigin(graph, search, value);
    }
  }
  return { type: 'lost', past: must(best, 'a path to what is in the past') };
}

/**
 * Yields the writes of a read's key. If the key was never deleted, any such write in the causal past of a
 * not-found read proves that read wrong.
 */
function* writesOf({ layout }: OperationOrderGraph, read: number): Iterable<number> {
  for (let write = 0; write < layout.count; write++) {
    if (
      !isRead(elementAt(layout.code, write)) &&
      elementAt(layout.key, write) === elementAt(layout.key, read)
    )
      yield write;
  }
}

/** Whether any delete of the operation's key was called. */
export function isKeyEverDeleted({ layout }: OperationOrderGraph, operation: number): boolean {
  const key = elementAt(layout.key, operation);
  return layout.code.some((kind, other) => isDelete(kind) && elementAt(layout.key, other) === key);
}

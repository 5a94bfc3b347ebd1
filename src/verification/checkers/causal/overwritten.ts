import type { VectorClocks } from './clocks.ts';
import type { StaleReadEvidence } from './evidence.ts';
import type { OperationOrderGraph } from './graph.ts';
import type { InferredWriteOrderEdges } from './inference.ts';
import { elementAt } from './ints.ts';
import { limits } from './limits.ts';
import { hasUnknownOutcome, isRead } from './operation.ts';
import { pathFromSearchOrigin, pathToSearchOrigin } from './paths.ts';
import { GraphSearch } from './search.ts';

/** Finds the shortest proof that a read returned a value that had been overwritten in its causal past. */
export function findStaleRead(
  graph: OperationOrderGraph,
  inferred: InferredWriteOrderEdges,
  clocks: VectorClocks,
): StaleReadEvidence | undefined {
  let best: StaleReadEvidence | undefined;
  for (const read of staleReads(graph, inferred, clocks)) {
    const linksMax = best === undefined ? 2 * graph.count : best.later.length + best.past.length - 1;
    best = shortestProof(graph, read, linksMax) ?? best;
  }
  return best;
}

/**
 * Returns a bounded number of stale reads: reads whose causal past has a write that overwrote the value they
 * returned. Only each session's last write in a read's causal past is examined. That suffices, because that
 * write's causal past includes the causal past of the session's earlier writes.
 */
function staleReads(
  graph: OperationOrderGraph,
  inferred: InferredWriteOrderEdges,
  clocks: VectorClocks,
): ReadonlySet<number> {
  const found = new Set<number>();
  for (let index = 0; index < inferred.to.length && found.size < limits.cyclesMax; index++) {
    const from = inferred.from.at(index);
    const to = inferred.to.at(index);
    if (!graph.isOperation(from) || !graph.isOperation(to)) continue;

    const seenBy = hasUnknownOutcome(elementAt(graph.layout.code, to)) ? graph.readersOf(to) : [to];
    const isInPast = (operation: number): boolean =>
      !graph.layout.isFinal(operation) && clocks.isInPast(operation, from);
    if (seenBy.some(isInPast)) found.add(inferred.read.at(index));
  }
  return found;
}

/** Searches forwards from the write and backwards from the read. They meet at writes that prove it stale. */
function shortestProof(
  graph: OperationOrderGraph,
  read: number,
  linksMax: number,
): StaleReadEvidence | undefined {
  const { key, code, count } = graph.layout;
  const seen = elementAt(graph.source, read);
  const later = new GraphSearch(graph, seen, 'on').widen(linksMax - 1);
  const past = new GraphSearch(graph, read, 'back').widen(linksMax - 1);

  let best: number | undefined;
  let bestLinks = linksMax + 1;
  for (let write = 0; write < count; write++) {
    const isOtherWrite =
      !isRead(elementAt(code, write)) && elementAt(key, write) === elementAt(key, read) && write !== seen;
    if (!isOtherWrite || !later.hasFound(write) || !past.hasFound(write)) continue;

    const links = later.linksTo(write) + past.linksTo(write);
    if (links < bestLinks) {
      best = write;
      bestLinks = links;
    }
  }

  if (best === undefined) return undefined;
  return {
    type: 'overwritten',
    later: pathFromSearchOrigin(graph, later, best),
    past: pathToSearchOrigin(graph, past, best),
  };
}

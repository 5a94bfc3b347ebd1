import type { OperationOrderGraph } from './graph.ts';
import { type GraphSearch, readsFromEdgeKind } from './search.ts';

/** Why one operation comes before another. */
export type OrderingEdgeReason =
  | { readonly type: 'session-order' }
  | { readonly type: 'reads-from' }
  /** The edge leads to a replica's final state, which is read after all operations. */
  | { readonly type: 'end' }
  /** `read` returned the value written by the edge's `to`, although `from` is in the read's causal past. */
  | { readonly type: 'inferred'; readonly read: number };

export interface OrderingEdge {
  readonly from: number;
  readonly to: number;
  readonly why: OrderingEdgeReason;
}

/** The path from an operation that a backward search found to the search's origin. */
export function pathToSearchOrigin(
  graph: OperationOrderGraph,
  search: GraphSearch,
  from: number,
): readonly OrderingEdge[] {
  const links: OrderingEdge[] = [];
  for (let operation = from; search.linksTo(operation) > 0; operation = search.nearer(operation)) {
    const next = search.nearer(operation);
    links.push({ from: operation, to: next, why: why(graph, next, search.how(operation)) });
  }
  return links;
}

/** The path from a forward search's origin to an operation that it found. */
export function pathFromSearchOrigin(
  graph: OperationOrderGraph,
  search: GraphSearch,
  to: number,
): readonly OrderingEdge[] {
  const links: OrderingEdge[] = [];
  for (let operation = to; search.linksTo(operation) > 0; operation = search.nearer(operation)) {
    const from = search.nearer(operation);
    links.push({ from, to: operation, why: why(graph, operation, search.how(operation)) });
  }
  return links.reverse();
}

function why(graph: OperationOrderGraph, to: number, how: number): OrderingEdgeReason {
  if (how === readsFromEdgeKind) return { type: 'reads-from' };
  if (how > readsFromEdgeKind) return { type: 'inferred', read: graph.reasonOf(to, how) };
  return { type: graph.layout.isFinal(to) ? 'end' : 'session-order' };
}

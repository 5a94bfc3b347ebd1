import type { OrderGraph } from './graph.ts';
import { type GraphSearch, readEdge } from './search.ts';

/** Why one operation comes before another. */
export type OrderReason =
  | { readonly type: 'session-order' }
  | { readonly type: 'reads-from' }
  /** The edge leads to a final state, which is read after all operations. */
  | { readonly type: 'end' }
  /** `read` returned the value of the link's `to`, although `from` is in its causal past. */
  | { readonly type: 'inferred'; readonly read: number };

export interface OrderEdge {
  readonly from: number;
  readonly to: number;
  readonly why: OrderReason;
}

/** The path from an operation that a backward search found to the search's origin. */
export function pathFrom(graph: OrderGraph, search: GraphSearch, from: number): readonly OrderEdge[] {
  const links: OrderEdge[] = [];
  for (let operation = from; search.linksTo(operation) > 0; operation = search.nearer(operation)) {
    const next = search.nearer(operation);
    links.push({ from: operation, to: next, why: why(graph, next, search.how(operation)) });
  }
  return links;
}

/** The path from a forward search's origin to an operation that it found. */
export function pathTo(graph: OrderGraph, search: GraphSearch, to: number): readonly OrderEdge[] {
  const links: OrderEdge[] = [];
  for (let operation = to; search.linksTo(operation) > 0; operation = search.nearer(operation)) {
    const from = search.nearer(operation);
    links.push({ from, to: operation, why: why(graph, operation, search.how(operation)) });
  }
  return links.reverse();
}

function why(graph: OrderGraph, to: number, how: number): OrderReason {
  if (how === readEdge) return { type: 'reads-from' };
  if (how > readEdge) return { type: 'inferred', read: graph.reasonOf(to, how) };
  return { type: graph.layout.isFinal(to) ? 'end' : 'session-order' };
}

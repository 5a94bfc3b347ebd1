import { must } from '../../../foundation/std/index.ts';
import type { CycleEdge, WriteConflictEvidence } from './evidence.ts';
import type { OperationOrderGraph } from './graph.ts';
import type { InferredWriteOrderEdges } from './inference.ts';
import { elementAt } from './ints.ts';
import { limits } from './limits.ts';
import { isRead } from './operation.ts';
import { type OrderingEdge, pathFromSearchOrigin, pathToSearchOrigin } from './paths.ts';
import { GraphSearch } from './search.ts';

/**
 * Finds a cycle with at least two inferred ordering edges, and with as few operations as possible. It tries
 * the shortest cycle through each of up to `limits.cyclesMax` inferred edges, first those that lie on
 * `cycle`.
 */
export function findWriteOrderCycle(
  graph: OperationOrderGraph,
  inferred: InferredWriteOrderEdges,
  cycle: readonly number[],
): WriteConflictEvidence | undefined {
  let best: WriteConflictEvidence | undefined;
  for (const index of startsOf(inferred, new Set(cycle))) {
    const from = inferred.from.at(index);
    const to = inferred.to.at(index);
    const linksMax = best === undefined ? graph.count : best.orders.length - 1;
    const search = new GraphSearch(graph, from, 'back', { withInferred: true }).widen(linksMax, to);
    if (!search.hasFound(to)) continue;

    const why = { type: 'inferred', read: inferred.read.at(index) } as const;
    const first = [{ from, to, why }, ...pathToSearchOrigin(graph, search, to)].map((link) =>
      orderOf(graph, link),
    );
    const orders = sharing(graph, shortened(graph, first));

    const inferredCount = orders.filter(({ past }) => past !== undefined).length;
    if (inferredCount < 2) continue;
    if (best === undefined || sizeOf(orders) < sizeOf(best.orders)) best = { type: 'conflict', orders };
  }
  return best;
}

/**
 * Explains an inferred ordering of two writes by the path that adds the fewest operations to those already in
 * the report. The path may end at any read that saw the later write and has the earlier write in its causal
 * past.
 */
function orderOf(
  graph: OperationOrderGraph,
  link: OrderingEdge,
  shown: ReadonlySet<number> = new Set(),
): CycleEdge {
  if (link.why.type !== 'inferred') return { link };

  const search = new GraphSearch(graph, link.from, 'on').widen(graph.count);
  let best: readonly OrderingEdge[] | undefined;
  let bestSize = Number.POSITIVE_INFINITY;

  for (const read of graph.readersOf(link.to)) {
    if (!search.hasFound(read) || search.linksTo(read) >= bestSize + shown.size) continue;

    const path = pathFromSearchOrigin(graph, search, read);
    const size = path.filter(({ to }) => !shown.has(to)).length;
    if (size < bestSize) {
      best = path;
      bestSize = size;
    }
  }

  const past = must(best, 'the read that shows the order');
  return { link: { ...link, why: { type: 'inferred', read: must(past.at(-1), 'a link').to } }, past };
}

/**
 * Chooses each edge's explanation again, preferring operations that the explanations of the other edges
 * already show.
 */
function sharing(graph: OperationOrderGraph, orders: readonly CycleEdge[]): readonly CycleEdge[] {
  return orders.reduce((chosen, { link }, index) => {
    const shown = operationsOf(chosen.filter((_, other) => other !== index));
    return chosen.with(index, orderOf(graph, link, shown));
  }, orders);
}

/**
 * Shortens a cycle by skipping a write where an earlier write of its session proves the same ordering. Such
 * shortcuts exist because the inferred edges start only at each session's last write.
 */
function shortened(graph: OperationOrderGraph, orders: readonly CycleEdge[]): readonly CycleEdge[] {
  for (const [index, { link, past }] of orders.entries()) {
    const next = must(orders[(index + 1) % orders.length], 'an order').link;
    const isFollowed = past === undefined && next.why.type === 'inferred';
    if (!isFollowed || !isOfOneKey(graph, link.from, next.to)) continue;

    const direct = orderOf(graph, { ...next, from: link.from });
    const others = orders.filter((order) => order.link !== link && order.link !== next);
    const shorter = [direct, ...rotated(others, next.to)];
    if (sizeOf(shorter) < sizeOf(orders)) return shortened(graph, shorter);
  }
  return orders;
}

/** Rotates a cycle of ordering edges so that it starts at the given operation. */
function rotated(orders: readonly CycleEdge[], from: number): readonly CycleEdge[] {
  const first = orders.findIndex(({ link }) => link.from === from);
  return [...orders.slice(first), ...orders.slice(0, first)];
}

function isOfOneKey({ layout }: OperationOrderGraph, one: number, other: number): boolean {
  const isWrite = one < layout.count && !isRead(elementAt(layout.code, one));
  return isWrite && one !== other && elementAt(layout.key, one) === elementAt(layout.key, other);
}

function sizeOf(orders: readonly CycleEdge[]): number {
  return operationsOf(orders).size;
}

function operationsOf(orders: readonly CycleEdge[]): ReadonlySet<number> {
  const links = orders.flatMap(({ link, past }) => [link, ...(past ?? [])]);
  return new Set(links.flatMap(({ from, to }) => [from, to]));
}

function startsOf(inferred: InferredWriteOrderEdges, cycle: ReadonlySet<number>): readonly number[] {
  const on: number[] = [];
  const off: number[] = [];
  for (let index = 0; index < inferred.from.length && on.length < limits.cyclesMax; index++) {
    const isOn = cycle.has(inferred.from.at(index)) && cycle.has(inferred.to.at(index));
    if (isOn) on.push(index);
    else if (off.length < limits.cyclesMax) off.push(index);
  }
  return [...on, ...off].slice(0, limits.cyclesMax);
}

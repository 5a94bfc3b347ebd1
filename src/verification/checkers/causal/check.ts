import { must } from '../../../foundation/std/index.ts';
import { resolveNotFoundReads } from './absent.ts';
import { VectorClocks } from './clocks.ts';
import { findWriteOrderCycle } from './conflict.ts';
import { findCycle } from './cycle.ts';
import { lostWriteViolationEvidence, shortestCausalCycle, type ViolationEvidence } from './evidence.ts';
import { ViolationExplainer } from './explanation.ts';
import { findFinalStateDivergence } from './finals.ts';
import { OperationOrderGraph } from './graph.ts';
import type { CausalHistory } from './history.ts';
import { inferWriteOrderEdges, splitEdgesByKey } from './inference.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import { type ViolationKind, violationDescriptions, violationKindOf } from './kind.ts';
import { SessionOrderedHistory } from './layout.ts';
import { findStaleRead } from './overwritten.ts';
import { computeReadsFrom } from './reads-from.ts';
import { acknowledgedWrites } from './writes.ts';

export type CausalVerdict =
  { readonly ok: true } | { readonly ok: false; readonly violation: CausalViolation };

export interface CausalViolation {
  readonly kind: ViolationKind;
  /**
   * A readable explanation: the violation, the few operations that show it, and why each precedes the next.
   */
  readonly lines: readonly string[];
}

/**
 * Checks a history for causal consistency with one order of writes for all clients (causal convergence). Time
 * and memory are proportional to operations times sessions. A not-found read without a delete id may take
 * time quadratic in the number of sessions, over several passes. Throws `resource_exhausted` if the vector
 * clocks exceed limits.ts.
 */
export function checkCausal(history: CausalHistory): CausalVerdict {
  return check(history, 'global');
}

/**
 * Like `checkCausal`, but each key may have its own order of writes. Causality still holds across keys. It
 * takes a pass over the history for each key, and reports a violation of the first key that has one.
 */
export function checkCausalPerKey(history: CausalHistory): CausalVerdict {
  return check(history, 'per-key');
}

function check(history: CausalHistory, order: 'global' | 'per-key'): CausalVerdict {
  const layout = new SessionOrderedHistory(history);
  const { source, bad } = computeReadsFrom(layout);
  const graph = new OperationOrderGraph(layout, source);
  if (bad !== undefined) return violated(graph, bad);

  const diverged = findFinalStateDivergence(layout);
  if (diverged !== undefined) return violated(graph, diverged);

  const clocks = new VectorClocks(layout);
  const acknowledged = acknowledgedWrites(layout);
  const settled = resolveNotFoundReads(layout, source, clocks, acknowledged);
  if (settled.type === 'cyclic')
    return violated(graph, shortestCausalCycle(graph, readsLeft(graph, clocks.next)));
  if (settled.type === 'inexplicable')
    return violated(graph, lostWriteViolationEvidence(graph, settled.reads));

  const { unsettled } = settled;
  for (const [index, read] of unsettled.entries()) source[read] = layout.count + index;
  const inferred = inferWriteOrderEdges(layout, source, clocks, acknowledged, unsettled);
  const orders = order === 'per-key' ? splitEdgesByKey(layout, inferred) : [inferred];
  for (const edges of orders) {
    const saturated = new OperationOrderGraph(layout, source, unsettled, edges);
    const cycle = findCycle(saturated);
    if (cycle === undefined) continue;

    const evidence =
      findStaleRead(saturated, edges, clocks) ?? findWriteOrderCycle(saturated, edges, cycle);
    return violated(saturated, must(evidence, 'the evidence of a cycle'));
  }
  return { ok: true };
}

function violated(graph: OperationOrderGraph, evidence: ViolationEvidence): CausalVerdict {
  const kind = violationKindOf(graph, evidence);
  const lines = [`${kind}: ${violationDescriptions[kind]}`, ...new ViolationExplainer(graph).of(evidence)];
  return { ok: false, violation: { kind, lines } };
}

/**
 * Yields the reads that the vector clock computation did not reach, beginning with those at which it stopped.
 * Some of them are on a cycle.
 */
function* readsLeft(
  { layout: { start }, source }: OperationOrderGraph,
  next: Int32Array,
): Iterable<number> {
  for (let session = 0; session < next.length; session++) {
    if (elementAt(next, session) < elementAt(start, session + 1)) yield elementAt(next, session);
  }
  for (let session = 0; session < next.length; session++) {
    for (
      let operation = elementAt(next, session) + 1;
      operation < elementAt(start, session + 1);
      operation++
    ) {
      if (elementAt(source, operation) !== noOperationIndex) yield operation;
    }
  }
}

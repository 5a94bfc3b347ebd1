import { unreachable } from '../../../foundation/std/index.ts';
import type { CycleEdge, ViolationEvidence } from './evidence.ts';
import type { OperationOrderGraph } from './graph.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import { isDelete } from './operation.ts';
import type { OrderingEdge } from './paths.ts';

/** The standard names of violations, each with a sentence that explains it. */
export const violationDescriptions = {
  'unwritten-value': 'A read returned what no client wrote.',
  'wrong-key': 'A read returned what was written to another key.',
  'future-read': 'A read returned what its own session wrote only after it.',
  'causality-cycle': 'Operations of several sessions depend on each other.',
  'read-your-writes': 'A session did not see its own write.',
  'monotonic-reads': 'A session read what is older than what it had read before.',
  'monotonic-writes': 'A write was seen without an earlier write of the same session.',
  'writes-follow-reads': 'A write was seen without what its session had read before.',
  'causal-order': 'A read missed a write in its causal past.',
  'resurrected-value': 'A value came back after its delete was seen.',
  'conflicting-order': 'No single order of the writes explains all reads.',
  diverged: 'Replicas differ in the end.',
  'stale-final': 'A replica holds in the end what had been overwritten.',
} as const;

export type ViolationKind = keyof typeof violationDescriptions;

export function violationKindOf(graph: OperationOrderGraph, evidence: ViolationEvidence): ViolationKind {
  switch (evidence.type) {
    case 'unwritten':
      return 'unwritten-value';
    case 'wrong-key':
      return 'wrong-key';
    case 'diverged':
      return 'diverged';
    case 'circular':
      return isOfOneSession(graph, evidence.links) ? 'future-read' : 'causality-cycle';
    case 'lost':
      return missedBy(graph, evidence.past);
    case 'overwritten': {
      const value = evidence.later[0]?.from;
      const write = evidence.past[0]?.from;
      if (!isDeleted(graph, value) && isDeleted(graph, write)) return 'resurrected-value';
      return missedBy(graph, evidence.past);
    }
    case 'conflict':
      return isResurrection(graph, evidence.orders) ? 'resurrected-value' : 'conflicting-order';
    default:
      return unreachable(evidence);
  }
}

function isOfOneSession({ layout }: OperationOrderGraph, links: readonly OrderingEdge[]): boolean {
  return new Set(links.map(({ from }) => elementAt(layout.session, from))).size === 1;
}

/**
 * Returns the session guarantee (Terry et al., 1994) that a read violated by missing the path's first write.
 */
function missedBy(graph: OperationOrderGraph, past: readonly OrderingEdge[]): ViolationKind {
  const read = past.at(-1)?.to ?? noOperationIndex;
  if (graph.layout.isFinal(read)) return 'stale-final';
  return missed[past.map(({ why }) => why.type).join(' ')] ?? 'causal-order';
}

const missed: Readonly<Record<string, ViolationKind>> = {
  'session-order': 'read-your-writes',
  'reads-from session-order': 'monotonic-reads',
  'session-order reads-from session-order': 'monotonic-writes',
  'reads-from session-order reads-from session-order': 'writes-follow-reads',
};

/** Whether the cycle requires a put to come both before and after a delete. */
function isResurrection(graph: OperationOrderGraph, orders: readonly CycleEdge[]): boolean {
  const [one, other] = orders.map(({ link }) => link.from);
  return orders.length === 2 && isDeleted(graph, one) !== isDeleted(graph, other);
}

function isDeleted(graph: OperationOrderGraph, write: number | undefined): boolean {
  if (write === undefined) return false;
  return !graph.isOperation(write) || isDelete(elementAt(graph.layout.code, write));
}

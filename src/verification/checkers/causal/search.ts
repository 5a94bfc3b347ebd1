import type { OperationOrderGraph } from './graph.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import { hasUnknownOutcome } from './operation.ts';

/** `back` searches earlier operations, and `on` searches later ones. */
export type SearchDirection = 'back' | 'on';

/** The kinds of edge between two operations. Higher numbers are the indexes of inferred predecessors. */
export const sessionOrderEdgeKind = 0;
export const readsFromEdgeKind = 1;

/**
 * A breadth-first search from one operation to earlier or to later operations. A step to any operation of the
 * same session counts as one edge. The time is linear in the number of operations.
 */
export class GraphSearch {
  readonly #graph: OperationOrderGraph;
  readonly #direction: SearchDirection;
  readonly #withInferred: boolean;
  /**
   * For each operation found: its predecessor in the search, the kind of edge, and its distance from the
   * origin.
   */
  readonly #from: Int32Array;
  readonly #how: Int32Array;
  readonly #links: Int32Array;
  readonly #queue: Int32Array;
  /** The frontier to expand runs from `taken` to just before `found`. */
  #taken = 0;
  #found = 0;
  /**
   * For each session, the boundary of the operations found so far: a backward search has found all operations
   * before the boundary, and a forward search all operations from the boundary on.
   */
  readonly #edge: Int32Array;
  #hasFoundFinals = false;

  /** `withInferred` makes a backward search follow the inferred orders as well as happens-before. */
  constructor(
    graph: OperationOrderGraph,
    origin: number,
    direction: SearchDirection,
    { withInferred = false } = {},
  ) {
    const { start } = graph.layout;
    this.#graph = graph;
    this.#direction = direction;
    this.#withInferred = withInferred;
    this.#from = new Int32Array(graph.count).fill(noOperationIndex);
    this.#how = new Int32Array(graph.count);
    this.#links = new Int32Array(graph.count);
    this.#queue = new Int32Array(graph.count);
    this.#edge = direction === 'back' ? start.slice() : start.slice(1);
    this.#find(origin, origin, sessionOrderEdgeKind);
    this.#links[origin] = 0;
  }

  hasFound(operation: number): boolean {
    return elementAt(this.#from, operation) !== noOperationIndex;
  }

  /** Returns the number of edges between the search's origin and an operation that it found. */
  linksTo(operation: number): number {
    return elementAt(this.#links, operation);
  }

  /** Returns the operation's parent in the search tree, which is one edge nearer to the origin. */
  nearer(operation: number): number {
    return elementAt(this.#from, operation);
  }

  /**
   * Returns the kind of edge that led to an operation: `sessionOrderEdgeKind`, `readsFromEdgeKind`, or an
   * inferred predecessor's index.
   */
  how(operation: number): number {
    return elementAt(this.#how, operation);
  }

  /**
   * Expands the search until it has found every operation within `linksMax` edges, or until it finds
   * `target`.
   */
  widen(linksMax: number, target?: number): this {
    for (let links = 0; links < linksMax && this.#taken < this.#found; links++) {
      if (target !== undefined && this.hasFound(target)) break;
      this.#widenOnce();
    }
    return this;
  }

  /** Expands the search by one level. */
  #widenOnce(): void {
    for (const end = this.#found; this.#taken < end; this.#taken++) {
      const operation = elementAt(this.#queue, this.#taken);
      if (this.#direction === 'back') this.#widenBack(operation);
      else this.#widenOn(operation);
    }
  }

  #widenBack(operation: number): void {
    this.#widenSessionsBack(operation);
    for (let index = readsFromEdgeKind; index === readsFromEdgeKind || this.#withInferred; index++) {
      const before = this.#graph.predecessor(operation, index);
      if (before === undefined) break;
      if (before !== noOperationIndex) this.#find(before, operation, index);
    }
  }

  /** Adds all earlier operations of the same session, or of every session for a final state. */
  #widenSessionsBack(operation: number): void {
    const { layout } = this.#graph;
    if (!this.#graph.isOperation(operation)) return;

    const session = elementAt(layout.session, operation);
    if (!layout.isFinal(operation)) {
      this.#widenSessionBack(session, operation, operation);
      return;
    }
    for (let each = 0; each < layout.sessionCount; each++) {
      this.#widenSessionBack(each, elementAt(layout.start, each + 1), operation);
    }
  }

  #widenSessionBack(session: number, end: number, operation: number): void {
    for (let earlier = elementAt(this.#edge, session); earlier < end; earlier++) {
      if (!hasUnknownOutcome(elementAt(this.#graph.layout.code, earlier)))
        this.#find(earlier, operation, sessionOrderEdgeKind);
    }
    this.#edge[session] = Math.max(end, elementAt(this.#edge, session));
  }

  #widenOn(operation: number): void {
    const { layout } = this.#graph;
    const isOperation = this.#graph.isOperation(operation);
    if (isOperation && layout.isFinal(operation)) return;
    if (isOperation && !hasUnknownOutcome(elementAt(layout.code, operation)))
      this.#widenSessionOn(operation);
    for (const read of this.#graph.readersOf(operation)) this.#find(read, operation, readsFromEdgeKind);
  }

  /** Adds all later operations of the same session, and the final states. */
  #widenSessionOn(operation: number): void {
    const { session: sessions, sessionCount, start, count } = this.#graph.layout;
    const session = elementAt(sessions, operation);
    const end = elementAt(this.#edge, session);
    for (let later = operation + 1; later < end; later++)
      this.#find(later, operation, sessionOrderEdgeKind);
    this.#edge[session] = Math.min(operation + 1, end);

    if (this.#hasFoundFinals) return;
    for (let read = elementAt(start, sessionCount); read < count; read++)
      this.#find(read, operation, sessionOrderEdgeKind);
    this.#hasFoundFinals = true;
  }

  #find(operation: number, from: number, how: number): void {
    if (this.hasFound(operation)) return;
    this.#from[operation] = from;
    this.#how[operation] = how;
    this.#links[operation] = elementAt(this.#links, from) + 1;
    this.#queue[this.#found++] = operation;
  }
}

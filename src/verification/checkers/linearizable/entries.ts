import { elementAt, noOperationIndex } from '../causal/ints.ts';
import type { TimedOperation } from './operation.ts';

interface Event {
  readonly atMs: number;
  readonly operation: number;
  readonly isReturn: boolean;
}

/**
 * The calls and returns of the operations not yet linearized, in time order: Wing and Gong's doubly linked
 * list. Only the calls before the first return may be linearized next, because every later call began after
 * another operation had returned. Entries are numbered in time order. An operation without a response has a
 * time, but no entry in the list.
 */
export class CallReturnLinkedList {
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  /** For a call, its return; for any other entry, `noOperationIndex`. */
  readonly #returnOf: Int32Array;
  readonly #operationOf: Int32Array;
  readonly #callOf: Int32Array;
  readonly #end: number;

  constructor(operations: readonly TimedOperation<unknown, unknown>[]) {
    const events = eventsOf(operations);
    this.#end = events.length + 1;
    this.#next = new Int32Array(this.#end + 1);
    this.#previous = new Int32Array(this.#end + 1);
    this.#returnOf = new Int32Array(this.#end + 1).fill(noOperationIndex);
    this.#operationOf = new Int32Array(this.#end + 1).fill(noOperationIndex);
    this.#callOf = new Int32Array(operations.length);

    let last = 0;
    for (const [index, { operation, isReturn }] of events.entries()) {
      const entry = index + 1;
      this.#operationOf[entry] = operation;
      if (isReturn) this.#returnOf[elementAt(this.#callOf, operation)] = entry;
      else this.#callOf[operation] = entry;

      if (operations[operation]?.answer === undefined) continue;
      this.#link(last, entry);
      last = entry;
    }
    this.#link(last, this.#end);
  }

  get isEmpty(): boolean {
    return this.first === this.#end;
  }

  get first(): number {
    return elementAt(this.#next, 0);
  }

  after(entry: number): number {
    return elementAt(this.#next, entry);
  }

  /**
   * Whether the entry is a call. Only the calls before the first return in the list may be linearized next.
   */
  isCall(entry: number): boolean {
    return elementAt(this.#returnOf, entry) !== noOperationIndex;
  }

  operationOf(entry: number): number {
    return elementAt(this.#operationOf, entry);
  }

  callOf(operation: number): number {
    return elementAt(this.#callOf, operation);
  }

  /** Removes an operation. The successor of its call can still be queried. */
  lift(operation: number): void {
    const call = this.callOf(operation);
    this.#unlink(elementAt(this.#returnOf, call));
    this.#unlink(call);
  }

  /** Restores the operation that was removed last. */
  unlift(operation: number): void {
    const call = this.callOf(operation);
    this.#relink(call);
    this.#relink(elementAt(this.#returnOf, call));
  }

  /**
   * Encodes the set of operations in the list as a memoization key. The calls before the first return
   * identify the set, since all later calls are still in the list, so the key is short when few operations
   * overlap.
   */
  front(): string {
    let text = '';
    let entry = this.first;
    for (; this.isCall(entry); entry = this.after(entry)) text += `${entry} `;
    return text + entry;
  }

  #link(before: number, after: number): void {
    this.#next[before] = after;
    this.#previous[after] = before;
  }

  #unlink(entry: number): void {
    this.#link(elementAt(this.#previous, entry), elementAt(this.#next, entry));
  }

  #relink(entry: number): void {
    this.#next[elementAt(this.#previous, entry)] = entry;
    this.#previous[elementAt(this.#next, entry)] = entry;
  }
}

/**
 * Sorts the calls and returns by time. At equal times calls come first, so that the operations count as
 * overlapping.
 */
function eventsOf(operations: readonly TimedOperation<unknown, unknown>[]): readonly Event[] {
  const events = operations.flatMap(({ callMs, answer }, operation): Event[] => {
    const call = { atMs: callMs, operation, isReturn: false };
    return answer === undefined ? [call] : [call, { atMs: answer.returnMs, operation, isReturn: true }];
  });
  return events.sort((one, other) => {
    if (one.atMs !== other.atMs) return one.atMs < other.atMs ? -1 : 1;
    return Number(one.isReturn) - Number(other.isReturn);
  });
}

import { groupIndexes } from './grouping.ts';
import type { CausalHistory } from './history.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import { hasUnknownOutcome } from './operation.ts';
import type { Mark } from './recorder.ts';

/**
 * A history with its operations numbered session by session, so that within a session an earlier operation
 * has a lower number. Sessions come first, in the order they were named, and the replicas' final states last.
 */
export class SessionOrderedHistory {
  readonly count: number;
  readonly keyCount: number;
  /** The number of sessions, which are numbered from 0. Higher numbers are final states. */
  readonly sessionCount: number;
  /**
   * The index of the first operation of each session and final state, followed by the end of the last one.
   */
  readonly start: Int32Array;
  readonly session: Int32Array;
  readonly code: Int32Array;
  readonly key: Int32Array;
  readonly mark: Int32Array;
  /** For each value or delete id (a `Mark`), the operation that writes it, or `noOperationIndex`. */
  readonly writer: Int32Array;
  /**
   * The previous operation of the same session. Writes with an unknown outcome are skipped, because they are
   * in no operation's causal past until they are read.
   */
  readonly previous: Int32Array;
  readonly #columns: ReturnType<CausalHistory['columns']>;

  constructor(history: CausalHistory) {
    const columns = history.columns();
    this.#columns = columns;
    this.count = columns.code.length;
    this.keyCount = columns.keys.count;
    this.sessionCount = columns.sessionNames.length;

    const sessions = columns.session.map((each) => (each < 0 ? this.sessionCount - 1 - each : each));
    const { order, start } = groupIndexes(sessions, this.sessionCount + columns.finalNames.length);
    this.start = start;
    this.session = order.map((added) => elementAt(sessions, added));
    this.code = order.map((added) => elementAt(columns.code, added));
    this.key = order.map((added) => elementAt(columns.key, added));
    this.mark = order.map((added) => elementAt(columns.mark, added));

    this.writer = new Int32Array(columns.writer.length).fill(noOperationIndex);
    for (const [operation, added] of order.entries()) {
      const mark = elementAt(this.mark, operation);
      if (mark !== noOperationIndex && elementAt(columns.writer, mark) === added)
        this.writer[mark] = operation;
    }

    this.previous = this.#previous();
  }

  /** Returns the matching operations in ascending order. */
  filter(isWanted: (operation: number) => boolean): Int32Array {
    const found = new Int32Array(this.count);
    let length = 0;
    for (let operation = 0; operation < this.count; operation++) {
      if (isWanted(operation)) found[length++] = operation;
    }
    return found.slice(0, length);
  }

  isFinal(operation: number): boolean {
    return elementAt(this.session, operation) >= this.sessionCount;
  }

  sessionName(session: number): string {
    const { sessionNames, finalNames } = this.#columns;
    return (sessionNames[session] ?? finalNames[session - this.sessionCount]) as string;
  }

  keyName(key: number): string {
    return this.#columns.keys.nameOf(key);
  }

  /** The value an operation wrote or read, or the id of the delete; undefined where it has none. */
  markOf(operation: number): Mark | undefined {
    const mark = elementAt(this.mark, operation);
    return mark === noOperationIndex ? undefined : this.#columns.marks.nameOf(mark);
  }

  /** An operation's index in its session, from 0. */
  indexOf(operation: number): number {
    return operation - elementAt(this.start, elementAt(this.session, operation));
  }

  #previous(): Int32Array {
    const previous = new Int32Array(this.count);
    for (let session = 0; session < this.start.length - 1; session++) {
      let last = noOperationIndex;
      for (
        let operation = elementAt(this.start, session);
        operation < elementAt(this.start, session + 1);
        operation++
      ) {
        previous[operation] = last;
        if (!hasUnknownOutcome(elementAt(this.code, operation))) last = operation;
      }
    }
    return previous;
  }
}

import { HoldfastError } from '../../../foundation/std/index.ts';
import { elementAt, noOperationIndex } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';
import { limits } from './limits.ts';
import { hasUnknownOutcome, isRead } from './operation.ts';

/**
 * Happens-before as vector clocks (AWDIT, section 4). A clock has an entry for each session: that session's
 * last operation in the causal past, or `noOperationIndex`. The clock of an acknowledged write includes the
 * write. That of an unknown write does not, since later operations of its session do not depend on it. That
 * of a read includes the write that it saw, but not the read. Every operation's clock is kept, at four bytes
 * per operation and session. Clocks only grow between sweeps, because an inferred source is never withdrawn,
 * and a sweep skips the clocks that cannot have changed.
 */
export class VectorClocks {
  readonly #layout: SessionOrderedHistory;
  readonly #width: number;
  readonly #entries: Int32Array;
  /** The write that each read saw in the last pass over the history. */
  readonly #source: Int32Array;
  /** Whether an operation's vector clock grew in the current pass over the history. */
  readonly #hasGrown: Uint8Array;
  #isFirst = true;
  /**
   * The next operation to process in each session. If a pass ends early, all earlier operations of that
   * session have been processed.
   */
  readonly next: Int32Array;

  constructor(layout: SessionOrderedHistory) {
    this.#layout = layout;
    this.#width = layout.sessionCount;
    this.next = layout.start.slice(0, layout.sessionCount);

    const size = layout.count * this.#width;
    if (size > limits.clockEntriesMax) {
      const message = 'So many operations of so many sessions are too much to check at once.';
      throw new HoldfastError('resource_exhausted', `${message} Check a shorter history.`);
    }

    this.#entries = new Int32Array(size);
    this.#source = new Int32Array(layout.count);
    this.#hasGrown = new Uint8Array(layout.count);
  }

  /**
   * Processes every operation after those it depends on. Returns false if there is a cycle, which is then
   * among the unprocessed operations.
   */
  sweep(source: Int32Array): boolean {
    const { start, sessionCount } = this.#layout;
    this.next.set(start.subarray(0, sessionCount));
    this.#hasGrown.fill(0);

    const waiters = new Waiters(this.#layout.count, sessionCount);
    const ready = Array.from({ length: sessionCount }, (_, session) => session);
    let left = elementAt(start, sessionCount);

    for (let session = ready.pop(); session !== undefined; session = ready.pop()) {
      const end = elementAt(start, session + 1);
      for (let operation = elementAt(this.next, session); operation < end; operation++) {
        const write = elementAt(source, operation);
        const isWritePending =
          write !== noOperationIndex &&
          write >= elementAt(this.next, elementAt(this.#layout.session, write));
        if (isWritePending) {
          waiters.add(write, session);
          break;
        }

        if (this.#isDue(operation, session, write)) this.#take(operation, session, write);
        this.next[session] = operation + 1;
        waiters.release(operation, ready);
        left--;
      }
    }

    if (left > 0) return false;
    if (this.#isFirst) this.#end();
    this.#isFirst = false;
    this.#source.set(source);
    return true;
  }

  /** The last operation of a session in an operation's clock, or `noOperationIndex`. */
  entry(operation: number, session: number): number {
    return elementAt(this.#entries, operation * this.#width + session);
  }

  /**
   * Whether a write is this operation, or happens before it. Not valid for writes with an unknown outcome.
   */
  isInPast(operation: number, write: number): boolean {
    return this.entry(write, elementAt(this.#layout.session, operation)) >= operation;
  }

  /** Whether everything that happens before the write also happens before the read. */
  hasPastOf(read: number, write: number): boolean {
    for (let session = 0; session < this.#width; session++) {
      if (this.entry(write, session) > this.entry(read, session)) return false;
    }
    return true;
  }

  /**
   * Whether an operation's clock may have grown, through its predecessor or through the write that it read.
   */
  #isDue(operation: number, session: number, source: number): boolean {
    if (this.#isFirst || source !== elementAt(this.#source, operation)) return true;
    const isFollowing =
      operation > elementAt(this.#layout.start, session) && this.#hasGrown[operation - 1] === 1;
    return isFollowing || (source !== noOperationIndex && this.#hasGrown[source] === 1);
  }

  #take(operation: number, session: number, source: number): void {
    const kind = elementAt(this.#layout.code, operation);
    const isOwn = !isRead(kind) && !hasUnknownOutcome(kind);
    const isFollowing = operation > elementAt(this.#layout.start, session);
    if (this.#isFirst) this.#begin(operation, isFollowing);
    else if (isFollowing) this.#join(operation, operation - 1);

    this.#entries[operation * this.#width + session] = isOwn
      ? operation
      : elementAt(this.#layout.previous, operation);

    if (source === noOperationIndex || (isFollowing && this.#isKnown(operation - 1, source))) return;
    this.#join(operation, source);
  }

  /** Initialises the clock from that of the previous operation in the session. */
  #begin(operation: number, isFollowing: boolean): void {
    const place = operation * this.#width;
    const width = this.#width;
    if (isFollowing) this.#entries.copyWithin(place, place - width, place);
    else this.#entries.fill(noOperationIndex, place, place + width);
  }

  /** Whether the write is already in the operation's past, which then includes the write's whole past. */
  #isKnown(operation: number, write: number): boolean {
    const isAcknowledged = !hasUnknownOutcome(elementAt(this.#layout.code, write));
    return isAcknowledged && this.entry(operation, elementAt(this.#layout.session, write)) >= write;
  }

  #join(operation: number, other: number): void {
    const entries = this.#entries;
    const to = operation * this.#width;
    const from = other * this.#width;
    for (let session = 0; session < this.#width; session++) {
      const entry = elementAt(entries, from + session);
      if (entry <= elementAt(entries, to + session)) continue;
      entries[to + session] = entry;
      this.#hasGrown[operation] = 1;
    }
  }

  /** Sets the clocks of the final states, which are read after every acknowledged operation. */
  #end(): void {
    const { start, count, sessionCount } = this.#layout;
    for (let read = elementAt(start, sessionCount); read < count; read++) {
      const place = read * this.#width;
      for (let session = 0; session < sessionCount; session++) {
        const end = elementAt(start, session + 1);
        this.#entries[place + session] = end > elementAt(start, session) ? end - 1 : noOperationIndex;
      }
    }
  }
}

/** For each operation, the sessions that are waiting for it, as linked lists stored in two arrays. */
class Waiters {
  readonly #first: Int32Array;
  readonly #after: Int32Array;

  constructor(operations: number, sessions: number) {
    this.#first = new Int32Array(operations).fill(noOperationIndex);
    this.#after = new Int32Array(sessions);
  }

  add(operation: number, session: number): void {
    this.#after[session] = elementAt(this.#first, operation);
    this.#first[operation] = session;
  }

  release(operation: number, into: number[]): void {
    for (
      let session = elementAt(this.#first, operation);
      session !== noOperationIndex;
      session = elementAt(this.#after, session)
    ) {
      into.push(session);
    }
  }
}

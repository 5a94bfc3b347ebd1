import type { Refusing } from './append-queue.ts';

/**
 * What a replica knows about its own disk. A full disk refuses appends, but one that hangs reports nothing.
 * So a flush is overdue once appends have waited for `overdueMs` and none has become durable. A slow disk
 * with a long queue still makes progress, and is never overdue. It reads no clock, so a core may own it.
 * @internal
 */
export class DiskHealth {
  refusing: Refusing;
  readonly #overdueMs: number;
  #pendingAppends = 0;
  /** Since when appends have waited without any progress. Undefined while none waits. */
  #waitingSinceMs: number | undefined;
  #isOverdue = false;

  constructor(overdueMs: number) {
    this.#overdueMs = overdueMs;
  }

  get isFull(): boolean {
    return this.refusing === 'full';
  }

  get isOverdue(): boolean {
    return this.#isOverdue;
  }

  /** Whether nothing can be made durable for now. */
  get isStuck(): boolean {
    return this.isFull || this.#isOverdue;
  }

  /** What to tell an operator. Undefined unless a flush is overdue. */
  get problem(): string | undefined {
    if (!this.#isOverdue) return undefined;
    return (
      `The disk has completed no write for ${this.#overdueMs / 1000} s or more, so this replica ` +
      'can store nothing. Check the disk, or replace it and start with an empty data folder.'
    );
  }

  appended(): void {
    this.#pendingAppends++;
  }

  flushed(appends: number): void {
    this.#pendingAppends -= appends;
    this.#waitingSinceMs = undefined;
  }

  /**
   * Call it after every step. Returns whether `isOverdue` has changed. Time on a full disk does not count,
   * because that wait has a known cause.
   */
  check(nowMs: number, isFull = this.isFull): boolean {
    if (this.#pendingAppends === 0 || isFull) this.#waitingSinceMs = undefined;
    else this.#waitingSinceMs ??= nowMs;

    const wasOverdue = this.#isOverdue;
    this.#isOverdue = nowMs - (this.#waitingSinceMs ?? nowMs) >= this.#overdueMs;
    return this.#isOverdue !== wasOverdue;
  }
}

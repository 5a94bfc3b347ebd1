import { must } from '../../../../foundation/std/index.ts';
import type { ViolationKind } from '../kind.ts';
import {
  type ReferenceCheckerHistory,
  toReferenceCheckerHistory,
  unreportedDeleteSourceIndex,
} from './decoded.ts';
import { buildCausalHistory, type RecordedOperation } from './recorded.ts';
import { happensBefore } from './reference.ts';
import type { BinaryRelation } from './relation.ts';

/**
 * A reference implementation of the session guarantees (Terry et al., 1994). It finds the guarantees that are
 * violated by reads of a value overwritten in their causal past, and shares only the history with the
 * checker.
 */
export class SessionGuaranteeChecker {
  readonly #recorded: readonly RecordedOperation[];
  readonly #decoded: ReferenceCheckerHistory;
  readonly #past: BinaryRelation;

  constructor(recorded: readonly RecordedOperation[]) {
    this.#recorded = recorded;
    this.#decoded = toReferenceCheckerHistory(buildCausalHistory(recorded));
    this.#past = happensBefore(this.#decoded);
  }

  /** Whether the causal order is acyclic, as the definitions require. */
  isAcyclic(): boolean {
    return this.#past.isIrreflexive();
  }

  /**
   * The guarantees that any read violates. Undefined where the definitions do not apply: the causal order has
   * a cycle, or a get that found nothing does not report which delete it saw.
   */
  broken(): ReadonlySet<ViolationKind> | undefined {
    if (!this.isAcyclic()) return undefined;
    const found = new Set<ViolationKind>();
    for (const [read, broken] of this.brokenReads()) {
      if (this.#decoded.source[read] === unreportedDeleteSourceIndex && this.#isEverDeleted(read))
        return undefined;
      for (const kind of broken) found.add(kind);
    }
    return found;
  }

  /** Yields each read that violates a guarantee, with the guarantees that it violates. */
  *brokenReads(): Iterable<readonly [read: number, broken: ReadonlySet<ViolationKind>]> {
    const { operations, source } = this.#decoded;
    for (const [read, { type }] of operations.entries()) {
      if (type !== 'read') continue;
      const broken = this.brokenBy(read, must(source[read], 'what a read saw'));
      if (broken.size > 0) yield [read, broken];
    }
  }

  /** The guarantees that a read would violate had it seen this write, or `unreportedDeleteSourceIndex`. */
  brokenBy(read: number, seen: number): ReadonlySet<ViolationKind> {
    const found = new Set<ViolationKind>();
    for (const [write, { type, key }] of this.#decoded.operations.entries()) {
      if (type === 'read' || key !== this.#decoded.operations[read]?.key || !this.#isBefore(write, read))
        continue;
      if (seen === unreportedDeleteSourceIndex || this.#past.has(seen, write))
        found.add(this.#guarantee(read, seen, write));
    }
    return found;
  }

  /** Whether the write is in the read's past, regardless of what the read saw. */
  #isBefore(write: number, read: number): boolean {
    return this.#before(read).some((each) => each === write || this.#past.has(write, each));
  }

  #isEverDeleted(read: number): boolean {
    const { operations } = this.#decoded;
    return operations.some(({ type, key }) => type === 'delete' && key === operations[read]?.key);
  }

  /** The guarantee that a read violated by missing a write. */
  #guarantee(read: number, seen: number, write: number): ViolationKind {
    const { operations, source } = this.#decoded;
    if (operations[write]?.type === 'delete' && operations[seen]?.type === 'put')
      return 'resurrected-value';
    if (this.#recorded[read]?.isFinal === true) return 'stale-final';
    if (this.#before(read).includes(write)) return 'read-your-writes';
    const seenBefore = this.#before(read).map((each) => source[each] ?? unreportedDeleteSourceIndex);
    if (seenBefore.includes(write)) return 'monotonic-reads';
    if (seenBefore.some((other) => this.#before(other).includes(write))) return 'monotonic-writes';
    const isFollowed = seenBefore.some((other) =>
      this.#before(other).some((each) => source[each] === write),
    );
    return isFollowed ? 'writes-follow-reads' : 'causal-order';
  }

  #before(operation: number): readonly number[] {
    return this.#decoded.operations[operation]?.before ?? [];
  }
}

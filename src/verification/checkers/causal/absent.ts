import type { VectorClocks } from './clocks.ts';
import { elementAt, IntList, noOperationIndex } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';
import { limits } from './limits.ts';
import { hasUnknownOutcome, operationCodes } from './operation.ts';
import type { WriteVisibilityIndex } from './visible.ts';
import { forEachReadGroupByKeyAndSession } from './walk.ts';
import { type DeleteOperationIndex, indexDeleteOperations, writesWithUnknownOutcome } from './writes.ts';

export type NotFoundReadResolution =
  /** `unsettled` lists the reads that found nothing and that more than one delete could explain. */
  | { readonly type: 'settled'; readonly unsettled: Int32Array }
  | { readonly type: 'inexplicable'; readonly reads: readonly UnexplainedNotFoundRead[] }
  /** The operations depend on each other in a cycle. */
  | { readonly type: 'cyclic' };

/** A read that found nothing, although it must have seen one of these values. */
export interface UnexplainedNotFoundRead {
  readonly read: number;
  readonly values: readonly number[];
}

/**
 * Infers what each get that found nothing saw, where the store did not report it: the initial state, or one
 * of the key's deletes. The paper has no deletes; this part goes beyond it.
 *
 * - The initial state is possible while no write of the key is in the read's causal past.
 * - A delete is possible unless it comes after the read, or an acknowledged write of the key in the read's
 *   past comes after it. An unknown delete may take effect at any time, so only the first condition applies
 *   to it.
 * - If nothing is possible, the history is inconsistent. If exactly one delete is, the read saw it: a `wr`
 *   edge like any other, from which more may follow, so the inference runs to a fixed point. A read that may
 *   have seen the initial state adds nothing. If several deletes are possible, inference.ts uses only the
 *   fact that the read saw one of them.
 *
 * Two candidates that are concurrent with a read stay possible until one turns out to come after the read, or
 * enters its past. Rechecking just those two saves most of the work in every round after the first.
 *
 * The check is sound, because nothing is concluded from one of several candidates. It is not complete: trying
 * all combinations of the unsettled reads would take exponential time.
 *
 * It computes the clocks, and records in `source` each delete that a read must have seen.
 */
export function resolveNotFoundReads(
  layout: SessionOrderedHistory,
  source: Int32Array,
  clocks: VectorClocks,
  acknowledged: WriteVisibilityIndex,
): NotFoundReadResolution {
  const nothing = (): Int32Array => new Int32Array(layout.count).fill(noOperationIndex);
  const possible = [nothing(), nothing()] as const;
  const setting = {
    layout,
    source,
    clocks,
    acknowledged,
    deletes: indexDeleteOperations(layout),
    possible,
  };
  let open = layout.filter((read) => elementAt(layout.code, read) === operationCodes.absent);

  for (let roundsLeft = limits.absentRoundsMax; clocks.sweep(source); roundsLeft--) {
    open = open.filter((read) => elementAt(source, read) === noOperationIndex);

    const round = new Round(setting);
    round.run(open, roundsLeft > 1);
    if (round.inexplicable.length > 0) return { type: 'inexplicable', reads: round.inexplicable };
    if (!round.isNew) return { type: 'settled', unsettled: round.unsettled.view().sort() };
  }
  return { type: 'cyclic' };
}

/** The input that all passes over the not-found reads share. */
interface Setting {
  readonly layout: SessionOrderedHistory;
  readonly source: Int32Array;
  readonly clocks: VectorClocks;
  readonly acknowledged: WriteVisibilityIndex;
  readonly deletes: DeleteOperationIndex;
  /** For each read, two deletes that were candidates when it was last examined, or `noOperationIndex`. */
  readonly possible: readonly [Int32Array, Int32Array];
}

/** One pass over all reads that found nothing. */
class Round {
  readonly #setting: Setting;
  readonly #layout: SessionOrderedHistory;
  readonly #clocks: VectorClocks;
  readonly #unknown: WriteVisibilityIndex;
  /** Whether this pass inferred a delete that the vector clocks do not reflect yet. */
  isNew = false;
  /**
   * The reads that no delete can explain. The list is capped at the number of reads that are examined to
   * explain a violation.
   */
  readonly inexplicable: UnexplainedNotFoundRead[] = [];
  /** The not-found reads that more than one delete could explain. */
  readonly unsettled = new IntList();

  constructor(setting: Setting) {
    this.#setting = setting;
    this.#layout = setting.layout;
    this.#clocks = setting.clocks;
    this.#unknown = writesWithUnknownOutcome(setting.layout, setting.source);
  }

  /**
   * @param mayBeNew Whether to infer deletes that the vector clocks do not reflect yet, which requires
   * recomputing the clocks.
   */
  run(reads: Int32Array, mayBeNew: boolean): void {
    const { acknowledged, deletes } = this.#setting;
    const others = reads.filter((read) => !this.#isAsBefore(read));
    for (const read of reads) {
      if (this.#isAsBefore(read)) this.unsettled.push(read);
    }

    forEachReadGroupByKeyAndSession(this.#layout, others, (key, group) => {
      for (const visible of [acknowledged, this.#unknown, deletes.acknowledged]) visible.enter(key);
      for (const read of group) {
        if (this.inexplicable.length < limits.cyclesMax) this.#examine(read, mayBeNew);
      }
    });
  }

  #examine(read: number, mayBeNew: boolean): void {
    const { source, possible } = this.#setting;
    const acknowledged = this.#last(this.#setting.acknowledged, read);
    const unknown = this.#last(this.#unknown, read);
    if (acknowledged.length + unknown.length === 0) return;

    const [only, another] = this.#possible(read, acknowledged);
    if (only === undefined) {
      const values = acknowledged.filter((write) => !this.#isOverwritten(write, acknowledged));
      this.inexplicable.push({ read, values: [...values, ...unknown] });
      return;
    }

    // If the delete already happens before the read, adding it changes no vector clock.
    const isNew = another === undefined && !this.#clocks.hasPastOf(read, only);
    const staysUnsettled = another !== undefined || (isNew && !mayBeNew);
    if (staysUnsettled) {
      this.unsettled.push(read);
      possible[0][read] = only;
      possible[1][read] = another ?? noOperationIndex;
    } else {
      source[read] = only;
      this.isNew ||= isNew;
    }
  }

  /** Returns each session's last write of the key that happens before the read. */
  #last(visible: WriteVisibilityIndex, read: number): readonly number[] {
    const found: number[] = [];
    const key = elementAt(this.#layout.key, read);
    for (let run = elementAt(visible.first, key); run < elementAt(visible.first, key + 1); run++) {
      const write = visible.reach(run, this.#clocks.entry(read, elementAt(visible.session, run)));
      if (write !== noOperationIndex) found.push(write);
    }
    return found;
  }

  /** Returns up to two deletes that the read can have seen. */
  #possible(read: number, past: readonly number[]): readonly number[] {
    const found: number[] = [];
    const key = elementAt(this.#layout.key, read);
    const deletes = this.#setting.deletes.acknowledged;
    for (let run = elementAt(deletes.first, key); run < elementAt(deletes.first, key + 1); run++) {
      deletes.reach(run, this.#clocks.entry(read, elementAt(deletes.session, run)));
      for (let count = 1; found.length < 2; count++) {
        const write = deletes.after(run, count);
        // If this delete comes after the read, so do the later deletes of its session.
        if (write === noOperationIndex || this.#isAfter(write, read)) break;
        found.push(write);
      }
    }

    for (const write of this.#setting.deletes.unknown.get(key) ?? []) {
      if (found.length < 2 && !this.#isAfter(write, read)) found.push(write);
    }

    for (const write of past) {
      const isDelete = elementAt(this.#layout.code, write) === operationCodes.delete;
      if (found.length < 2 && isDelete && !this.#isOverwritten(write, past)) found.push(write);
    }
    return found;
  }

  /** Whether the read's two earlier candidates are both still possible. */
  #isAsBefore(read: number): boolean {
    const [one, another] = this.#setting.possible;
    return this.#isOutside(elementAt(one, read), read) && this.#isOutside(elementAt(another, read), read);
  }

  /** Whether a delete is concurrent with the read, which always makes it a possible source. */
  #isOutside(write: number, read: number): boolean {
    if (write === noOperationIndex || this.#isAfter(write, read)) return false;
    return hasUnknownOutcome(elementAt(this.#layout.code, write)) || !this.#clocks.isInPast(write, read);
  }

  #isOverwritten(write: number, past: readonly number[]): boolean {
    return past.some((other) => other !== write && this.#clocks.isInPast(write, other));
  }

  #isAfter(write: number, read: number): boolean {
    return !this.#layout.isFinal(read) && this.#clocks.isInPast(read, write);
  }
}

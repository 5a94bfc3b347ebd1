import type { Clocks } from './clocks.ts';
import { at, Ints, none } from './ints.ts';
import type { Layout } from './layout.ts';
import { isDelete } from './operation.ts';
import { Visible } from './visible.ts';
import { walk } from './walk.ts';
import { unknownWrites } from './writes.ts';

/** Orders between writes: `from[i]` comes before `to[i]`, because of what `read[i]` returned. */
export interface Inferred {
  readonly from: Ints;
  readonly to: Ints;
  readonly read: Ints;
}

/**
 * The orders between writes that the reads imply (AWDIT, section 4: saturation): a read that returned `to`,
 * with another write `from` of the same key in its causal past, puts `from` before `to`. Of each session only
 * the last such write is reported, and no order that happens-before already implies: the others follow.
 *
 * A get that found nothing and may have seen several deletes saw one of them, which is not after the read. It
 * is represented by a stand-in delete, numbered after the operations. The read's past comes before the
 * stand-in, which comes before any value returned by a read that has this read in its past. It is not ordered
 * against other deletes, since it may be one of them.
 */
export class Inference {
  readonly #layout: Layout;
  readonly #source: Int32Array;
  readonly #clocks: Clocks;
  readonly #acknowledged: Visible;
  readonly #unknown: Visible;
  readonly #seenDeletes: Visible;
  readonly #unsettled: Int32Array;
  readonly #from = new Ints();
  readonly #to = new Ints();
  readonly #read = new Ints();

  /**
   * @param source Of an unsettled read: the delete that stands for what it saw.
   * @param acknowledged The acknowledged writes.
   */
  constructor(
    layout: Layout,
    source: Int32Array,
    clocks: Clocks,
    acknowledged: Visible,
    unsettled: Int32Array,
  ) {
    this.#layout = layout;
    this.#source = source;
    this.#clocks = clocks;
    this.#unsettled = unsettled;
    this.#acknowledged = acknowledged;
    this.#unknown = unknownWrites(layout, source);
    const inPast = unsettled.filter((read) => !layout.isFinal(read));
    this.#seenDeletes = new Visible(
      layout,
      inPast,
      inPast.map((read) => at(source, read)),
    );
  }

  infer(): Inferred {
    const { count } = this.#layout;
    walk(
      this.#layout,
      this.#layout.filter((read) => at(this.#source, read) !== none && at(this.#source, read) < count),
      (key, reads) => {
        this.#before(this.#acknowledged, key, reads);
        this.#before(this.#unknown, key, reads);
        this.#before(this.#seenDeletes, key, reads.filter(this.#hasSeenValue));
      },
    );
    walk(this.#layout, this.#boundReads(), (key, reads) => {
      this.#before(this.#acknowledged, key, reads);
      this.#before(this.#unknown, key, reads);
    });
    return { from: this.#from, to: this.#to, read: this.#read };
  }

  /**
   * Returns the reads whose stand-in precedes some write. The others, which are most, cannot be on a cycle,
   * so their predecessors are omitted.
   */
  #boundReads(): Int32Array {
    const isBound = new Uint8Array(this.#unsettled.length);
    for (let index = 0; index < this.#from.length; index++) {
      const standIn = this.#from.at(index) - this.#layout.count;
      if (standIn >= 0) isBound[standIn] = 1;
    }
    return this.#unsettled.filter((_, standIn) => isBound[standIn] === 1);
  }

  /**
   * Orders the writes visible in the past of reads, all of one key and session, before the writes that those
   * reads saw. This is the checker's innermost loop. It works run by run, so that its cursors stay in
   * registers.
   */
  #before(visible: Visible, key: number, reads: Int32Array): void {
    const { where, writes } = visible;
    const runEnd = at(visible.first, key + 1);
    for (let run = at(visible.first, key); run < runEnd; run++) {
      const session = at(visible.session, run);
      const start = at(visible.start, run);
      const end = at(visible.start, run + 1);
      let cursor = start;
      for (let index = 0; index < reads.length; index++) {
        const read = at(reads, index);
        const entry = this.#clocks.entry(read, session);
        while (cursor < end && at(where, cursor) <= entry) cursor++;
        if (cursor === start) continue;
        const seen = at(this.#source, read);
        // Happens-before already implies this order, through the point where the write is visible.
        const isSaid =
          seen < this.#layout.count && at(where, cursor - 1) <= this.#clocks.entry(seen, session);
        if (!isSaid && at(writes, cursor - 1) !== seen) this.#add(at(writes, cursor - 1), seen, read);
      }
    }
  }

  #add(from: number, to: number, read: number): void {
    this.#from.push(from);
    this.#to.push(to);
    this.#read.push(read);
  }

  readonly #hasSeenValue = (read: number): boolean =>
    !isDelete(at(this.#layout.code, at(this.#source, read)));
}

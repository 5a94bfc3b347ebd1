/**
 * Numbers the registrations of one instance across all registries, which may share a store where the higher
 * number wins. All announcers learn of a change before any sends again, so a higher number never carries an
 * older state.
 *
 * @internal
 */
export class Sequence {
  #last = 0;

  next(): number {
    this.#last += 1;
    return this.#last;
  }
}

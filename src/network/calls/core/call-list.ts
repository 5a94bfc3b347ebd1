import type { Call } from './call.ts';

/**
 * The calls in flight, as an intrusive linked list. With a Set, garbage collection would cost a third of the
 * throughput.
 */
export class InFlightCallList<Token> {
  #first: Call<Token> | undefined;

  add(call: Call<Token>): void {
    call.next = this.#first;
    if (this.#first !== undefined) this.#first.previous = call;
    this.#first = call;
  }

  remove(call: Call<Token>): void {
    const { previous, next } = call;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next !== undefined) next.previous = previous;
    call.next = undefined;
    call.previous = undefined;
  }

  /** Returns the calls in arrival order. */
  all(): Call<Token>[] {
    const calls: Call<Token>[] = [];
    for (let call = this.#first; call !== undefined; call = call.next) calls.push(call);
    return calls.reverse();
  }
}

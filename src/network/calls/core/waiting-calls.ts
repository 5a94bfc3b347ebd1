import type { Call } from './call.ts';

/** A bounded FIFO queue of the calls in one waiting state. */
export class WaitingCalls<Token> {
  readonly #state: Call<Token>['state'];
  lengthMax: number;
  #calls: Call<Token>[] = [];

  constructor(state: 'looking-up' | 'queued', lengthMax: number) {
    this.#state = state;
    this.lengthMax = lengthMax;
  }

  get isEmpty(): boolean {
    return this.at(0) === undefined;
  }

  get length(): number {
    this.#dropGone();
    return this.#calls.length;
  }

  /** Returns the waiting call at this position, and drops calls that no longer wait. */
  at(place: number): Call<Token> | undefined {
    while (place < this.#calls.length && this.#calls[place]?.state !== this.#state) {
      this.#calls.splice(place, 1);
    }
    return this.#calls[place];
  }

  /** Returns false if the queue is full. */
  add(call: Call<Token>): boolean {
    if (this.#calls.length >= this.lengthMax) this.#dropGone();
    if (this.#calls.length >= this.lengthMax) return false;
    call.state = this.#state;
    this.#calls.push(call);
    return true;
  }

  takeAll(): readonly Call<Token>[] {
    this.#dropGone();
    const calls = this.#calls;
    this.#calls = [];
    return calls;
  }

  /** Drops the calls that are no longer waiting. */
  #dropGone(): void {
    const isWaiting = ({ state }: Call<Token>): boolean => state === this.#state;
    if (!this.#calls.every(isWaiting)) this.#calls = this.#calls.filter(isWaiting);
  }
}

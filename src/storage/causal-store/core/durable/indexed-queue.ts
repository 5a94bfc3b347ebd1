import { must } from '../../../../foundation/std/index.ts';

/** A queue whose items keep their number for as long as they are in it. */
export class IndexedQueue<T> {
  #items: (T | undefined)[] = [];
  #head = 0;
  /** The queue index of the array's first item. */
  #offset = 0;

  get start(): number {
    return this.#offset + this.#head;
  }

  get end(): number {
    return this.#offset + this.#items.length;
  }

  get size(): number {
    return this.#items.length - this.#head;
  }

  push(item: T): void {
    this.#items.push(item);
  }

  at(number: number): T {
    return must(this.#items[number - this.#offset], 'an item of the queue');
  }

  shift(): T {
    const item = must(this.#items[this.#head], 'an item of the queue');
    this.#items[this.#head++] = undefined;
    if (this.#head >= 1024 && this.#head * 2 >= this.#items.length) {
      this.#items.splice(0, this.#head);
      this.#offset += this.#head;
      this.#head = 0;
    }
    return item;
  }
}

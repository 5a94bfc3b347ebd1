import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from './limits.ts';

/** Marks the absence of an operation. */
export const noOperationIndex = -1;

/** Returns an element whose index is known to be valid. */
export function elementAt(array: Int32Array, index: number): number {
  return array[index] as number;
}

/** A growable list of 32-bit integers, which keeps a history of millions of operations compact. */
export class IntList {
  #array = new Int32Array(256);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  at(index: number): number {
    return this.#array[index] as number;
  }

  set(index: number, value: number): void {
    this.#array[index] = value;
  }

  push(value: number): void {
    if (this.#length === this.#array.length) this.#grow();
    this.#array[this.#length++] = value;
  }

  /** Returns the elements without copying. The view is valid until the next push. */
  view(): Int32Array {
    return this.#array.subarray(0, this.#length);
  }

  #grow(): void {
    if (this.#length >= limits.intsMax) {
      throw new HoldfastError(
        'resource_exhausted',
        'The history is too large to check. Check a shorter one.',
      );
    }
    const larger = new Int32Array(2 * this.#length);
    larger.set(this.#array);
    this.#array = larger;
  }
}

/** Assigns consecutive numbers from 0 to names, in the order in which they first occur. */
export class NameInterner<Name> {
  readonly #numbers = new Map<Name, number>();
  readonly #names: Name[] = [];

  get count(): number {
    return this.#names.length;
  }

  numberOf(name: Name): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    const number = this.#names.push(name) - 1;
    this.#numbers.set(name, number);
    return number;
  }

  nameOf(number: number): Name {
    return this.#names[number] as Name;
  }
}

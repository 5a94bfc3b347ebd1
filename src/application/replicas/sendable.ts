// Commands, queries and results travel as JSON. A value that JSON would change is refused.

import { exactJsonTextOf } from '../../foundation/std/index.ts';

type Scalar = string | number | boolean | null | undefined;

/** `T`, with `never` for each part that JSON would change. A Date, a Set or a promise loses its methods. */
type Sendable<T> = unknown extends T
  ? T
  : // biome-ignore lint/suspicious/noConfusingVoidType: a function without a result returns `void`.
    T extends Scalar | void
    ? T
    : T extends bigint | symbol | ((...args: never[]) => unknown)
      ? never
      : T extends readonly (infer Item)[]
        ? readonly Sendable<Item>[]
        : { [Key in keyof T]: Sendable<T[Key]> };

/** Adds nothing to a type if JSON keeps `T`. Otherwise it adds a property whose name explains the error. */
export type JsonOnly<T, Name extends string> = [T] extends [Sendable<T>]
  ? unknown
  : { readonly [Key in `${Name} must be plain JSON, without a Date, Set, Map, bigint or promise`]: never };

/**
 * Returns the JSON of a value, or undefined for `undefined`. Throws `errorOf(reason)` if JSON would change
 * it. The reason continues a sentence about the value.
 */
export function sendableTextOf(value: unknown, errorOf: (reason: string) => Error): string | undefined {
  return exactJsonTextOf(value, (part) =>
    errorOf(
      `cannot be sent, because JSON would change ${part}. ` +
        'Use plain objects, arrays, strings, finite numbers, booleans and null.',
    ),
  );
}

/**
 * Thrown for a bug in the program. It is never caught in order to continue: a service stops when one is
 * thrown.
 */
export class AssertionFailure extends Error {
  override readonly name = 'AssertionFailure';
}

/** States an invariant. A false condition is a bug in this program, never bad input. */
export function assert(condition: boolean, invariant: string): asserts condition {
  if (!condition) throw new AssertionFailure(`Broken invariant: ${invariant}`);
}

/** Returns the value, and asserts that it is neither null nor undefined. */
export function must<T>(value: T | null | undefined, what: string): T {
  if (value === null || value === undefined) throw new AssertionFailure(`Missing: ${what}`);
  return value;
}

/** Ends a switch over a closed union; a new member that no case handles fails to compile here. */
export function unreachable(value: never): never {
  throw new AssertionFailure(`Unreachable: ${JSON.stringify(value)}`);
}

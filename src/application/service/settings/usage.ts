import { HoldfastError } from '../../../foundation/std/index.ts';

/**
 * Returns the result of `read`, which parses the command line of a `main.ts`. If it throws
 * `invalid_argument`, a TypeError or a SyntaxError, prints one line to standard error and exits with 2.
 */
export function exitOnBadUsage<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!isBadUsage(error)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exit(2);
  }
}

function isBadUsage(error: unknown): error is Error {
  if (error instanceof HoldfastError) return error.code === 'invalid_argument';
  return error instanceof TypeError || error instanceof SyntaxError;
}

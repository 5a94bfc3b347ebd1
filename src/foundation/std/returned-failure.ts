const failures = new WeakSet<Error>();

/** Marks the error that a handler's `fail` has made. It means a failure whether it is thrown or returned. */
export function markAsFailure<Failure extends Error>(error: Failure): Failure {
  failures.add(error);
  return error;
}

/** Throws what a callback has returned if `fail` has made it, and otherwise passes it on. */
export function throwIfFailure<T>(returned: T): T {
  if (returned instanceof Error && failures.has(returned)) throw returned;
  return returned;
}

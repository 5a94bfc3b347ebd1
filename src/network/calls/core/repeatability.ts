/**
 * @internal When a request that may have taken effect can be sent again. The method of a write does not allow
 * that: the original may still be running, and even a PUT undoes a later write if it finishes after it.
 */
export type Repeatability =
  | 'never'
  /** A write that the user has declared idempotent. It is also resent when it is merely slow. */
  | 'declared'
  /**
   * A read, or an operation with an idempotency key. It can always be resent, because no attempt changes the
   * response of another.
   */
  | 'always';

const readMethods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE']);

/** @internal Classifies an HTTP request. `idempotent` is what the user has declared, if anything. */
export function repeatabilityOf(method: string, idempotent: boolean | undefined): Repeatability {
  if (idempotent === false) return 'never';
  if (readMethods.has(method)) return 'always';
  return idempotent === true ? 'declared' : 'never';
}

/**
 * Whether the request is a write without an idempotency key. Each of its attempts may take effect, and so
 * cause another to be refused.
 */
export function isWriteWithoutIdempotencyKey(repeatability: Repeatability | undefined): boolean {
  return repeatability === 'declared';
}

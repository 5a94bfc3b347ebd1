/**
 * @internal When a request that may have taken effect can be sent again. The HTTP method alone does not allow
 * a resend while the original may still be running, because even an idempotent write undoes a later write if
 * it arrives after it.
 */
export type Repeatability =
  | 'never'
  /** PUT and DELETE: after a lost connection or a failure response, but not after a timeout. */
  | 'after-failure'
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
  if (idempotent === true) return 'declared';
  return method === 'PUT' || method === 'DELETE' ? 'after-failure' : 'never';
}

/**
 * Whether the request is a write without an idempotency key. Each of its attempts may take effect, and so
 * cause another to be refused.
 */
export function isWriteWithoutIdempotencyKey(repeatability: Repeatability | undefined): boolean {
  return repeatability === 'after-failure' || repeatability === 'declared';
}

/**
 * @internal When a request that may have taken effect is sent again. An idempotent write that lands after a
 * later write still undoes it, so the method alone does not allow a copy while the original may be running.
 */
export type Repeatability =
  | 'never'
  /** PUT and DELETE: after a lost connection or a failure response, but not after a timeout. */
  | 'after-failure'
  /** A write that the user has declared repeatable: also when it is slow. */
  | 'declared'
  /** A read or a keyed operation. No attempt changes what another one responds. */
  | 'always';

const readMethods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE']);

/** @internal Classifies an HTTP request. `idempotent` is what the user has declared, if anything. */
export function repeatabilityOf(method: string, idempotent: boolean | undefined): Repeatability {
  if (idempotent === false) return 'never';
  if (readMethods.has(method)) return 'always';
  if (idempotent === true) return 'declared';
  return method === 'PUT' || method === 'DELETE' ? 'after-failure' : 'never';
}

/** Whether each of several attempts may take effect, and so cause another one to be refused. */
export function isUnkeyedWrite(repeatability: Repeatability | undefined): boolean {
  return repeatability === 'after-failure' || repeatability === 'declared';
}

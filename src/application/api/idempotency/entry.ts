/** How a request with an idempotency key is identified, and how its response is stored. */
import { hash } from 'node:crypto';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { EndpointResponse } from '../../service/index.ts';
import { limits } from '../limits.ts';
import { noDigest } from './user-digest.ts';

/** One request to an operation that has an idempotency key. */
export interface IdempotentRequest {
  readonly operation: string;
  readonly user: string | undefined;
  /**
   * Whether the key comes from the input. Such a key, as an invoice number, may recur in another organization
   * of the same user.
   */
  readonly isFromInput: boolean;
  /** Tells one user's organizations apart. Undefined if the request needs no such check. */
  readonly userDigest: string | undefined;
  /** Undefined if the service has no `idempotencyScope`, and null if this request is outside any scope. */
  readonly scope: string | null | undefined;
  readonly key: unknown;
  /** The input and the declared headers, as they were sent. */
  readonly input: unknown;
  /** The declared cookies. Undefined if the operation declares none. */
  readonly cookies: unknown;
  /** Whether a request with the same key must also have the same `input`. */
  readonly comparesInput: boolean;
}

export interface IdempotencyEntry extends IdempotentRequest {
  readonly id: string;
  readonly fingerprint: string;
  /** The idempotency key for the downstream calls that the handler makes. */
  readonly idempotencyKey: string;
}

export interface IdempotencyRow {
  readonly fingerprint: string;
  readonly response: string;
}

/**
 * The digests of the cookies and the user are stored with the response instead of in the row's fingerprint,
 * so that earlier releases can still match the row's fingerprint.
 */
type StoredResponse = EndpointResponse & {
  readonly cookiesFingerprint?: string | undefined;
  readonly userDigest?: string | undefined;
};

export function idempotencyEntryOf(service: string, request: IdempotentRequest): IdempotencyEntry {
  const { operation, user, scope, key, input } = request;
  const isKey = (typeof key === 'string' && key !== '') || Number.isFinite(key);
  if (!isKey || String(key).length > limits.idempotencyKeyLengthMax) {
    const text = `The idempotency key must have 1 to ${limits.idempotencyKeyLengthMax} characters.`;
    throw new HoldfastError('invalid_argument', text);
  }

  const parts = [operation, user, String(key)];
  if (scope !== undefined) parts.push(fingerprintOf(scope));
  const id = JSON.stringify(parts);

  const idempotencyKey = hash('sha256', service + id, 'base64url');
  return { ...request, id, fingerprint: fingerprintOf(input), idempotencyKey };
}

export function encodeResponseForStorage(
  { user, userDigest, scope, cookies }: IdempotencyEntry,
  response: EndpointResponse,
): string {
  // A cookie may hold a session, which must not be replayed to another client that knows the key.
  const { 'set-cookie': _cookies, ...headers } = response.headers ?? {};
  const kept = user === undefined && response.headers ? { ...response, headers } : response;

  const cookiesFingerprint = cookies === undefined ? undefined : fingerprintOf(cookies);
  // A scope says whose response this is, so the rest of the user may change.
  const digests = { cookiesFingerprint, userDigest: scope === undefined ? userDigest : undefined };
  return JSON.stringify({ ...kept, ...digests } satisfies StoredResponse);
}

/**
 * Returns the stored response if it belongs to the same request, and otherwise says how the two requests
 * differ. Throws `internal` if the response may be another organization's.
 */
export function matchStoredResponse(
  entry: IdempotencyEntry,
  row: IdempotencyRow,
  isStoredWithoutScope: boolean,
): EndpointResponse | 'another input' | 'other cookies' {
  if (entry.comparesInput && row.fingerprint !== entry.fingerprint) return 'another input';

  const { cookiesFingerprint, userDigest, ...response } = JSON.parse(row.response) as StoredResponse;
  const comparesCookies = cookiesFingerprint !== undefined && entry.cookies !== undefined;
  if (comparesCookies && cookiesFingerprint !== fingerprintOf(entry.cookies)) return 'other cookies';

  const doubt = doubtAboutOwner(entry, userDigest, isStoredWithoutScope);
  if (doubt !== undefined) throw doubtfulOwnerError(entry, doubt);
  return response;
}

export const setScopeAdvice =
  'Set idempotencyScope to a function that returns the tenant, or to false if there are no tenants.';

/** Says, for the log, why a stored response may belong to another organization than the request. */
function doubtAboutOwner(
  { operation, isFromInput, scope, userDigest }: IdempotencyEntry,
  storedDigest: string | undefined,
  isStoredWithoutScope: boolean,
): string | undefined {
  if (!isFromInput || !isStoredWithoutScope) return undefined;

  const untilExpiry =
    'The key was stored before idempotencyScope was set, and is refused until it expires.';
  if (typeof scope === 'string') return `A request to ${operation} has a tenant. ${untilExpiry}`;
  if (userDigest === undefined) return undefined;

  const lacksDigest = userDigest === noDigest || storedDigest === noDigest;
  if (lacksDigest && scope === undefined)
    return `The user of ${operation} is not plain data, and so may hide an organization. ${setScopeAdvice}`;
  if (lacksDigest || storedDigest === undefined || storedDigest === userDigest) return undefined;

  const advice = scope === undefined ? setScopeAdvice : untilExpiry;
  return `The user of ${operation} has the same id as before, but other fields. ${advice}`;
}

/**
 * The request is another organization's, or a retry of the first. A replay would be wrong for the one, and a
 * second run for the other. A 4xx would tell a retry that nothing has happened.
 */
function doubtfulOwnerError({ key }: IdempotencyEntry, doubt: string): HoldfastError {
  const text =
    `The idempotency key ${JSON.stringify(key)} was used before, perhaps in another organization. ` +
    'This request was not run, but the first may have taken effect.';
  return new HoldfastError('internal', text, { cause: new Error(doubt) });
}

/** Equal inputs get the same fingerprint, whatever the order of their fields. */
function fingerprintOf(input: unknown): string {
  const text = JSON.stringify(input ?? null, (_name, value: unknown) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
  return hash('sha256', text, 'base64url');
}

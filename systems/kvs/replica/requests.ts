import type { IncomingHttpHeaders } from 'node:http';
import { HoldfastError } from 'holdfast/std';
import { bodyFieldOf, type KvsRequestBody } from './body.ts';
import { limits } from './limits.ts';

/**
 * Parses the key, the causal metadata and the required number of copies from a request. Invalid input throws
 * `invalid_argument`.
 */

/** Validates a key that is already percent-decoded. */
export function validateKvsKey(key: string): string {
  if (key === '') throw new HoldfastError('invalid_argument', 'Key is empty');
  if (isTooLong(key)) throw new HoldfastError('invalid_argument', 'Key is too long');
  return key;
}

function isTooLong(key: string): boolean {
  const most = limits.keyCharactersMax;
  // Counting code points is usually unnecessary, because each has one or two UTF-16 code units.
  if (key.length <= most) return false;
  return key.length > 2 * most || [...key].length > most;
}

/**
 * A character that no valid token contains, so that every replica treats a token with it as foreign (issued
 * elsewhere).
 */
const notOurs = '?';

/** Returns the client's causal metadata, or the empty string. The body takes precedence over the header. */
export function causalMetadataOf(body: KvsRequestBody | undefined, headers: IncomingHttpHeaders): string {
  const given = bodyFieldOf(body, 'causal-metadata') ?? headers['causal-metadata'] ?? '';
  return typeof given === 'string' ? given : notOurs;
}

/** Returns the number of replicas that must have a write on disk before it is acknowledged. */
export function requiredWriteAcksOf(
  body: KvsRequestBody | undefined,
  headers: IncomingHttpHeaders,
  members: number,
): number | undefined {
  const given = bodyFieldOf(body, 'copies') ?? headers.copies;
  if (given === undefined) return undefined;
  const copies = typeof given === 'string' && /^\d{1,4}$/.test(given) ? Number(given) : given;
  if (Number.isInteger(copies) && (copies as number) >= 1 && (copies as number) <= members) {
    return copies as number;
  }
  throw new HoldfastError(
    'invalid_argument',
    `copies must be a whole number from 1 to ${members}, the number of replicas`,
  );
}

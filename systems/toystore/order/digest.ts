import { hash } from 'node:crypto';
import { type IdempotencyDigest, idempotencyDigestBytes } from './core/commands.ts';

/**
 * Returns the fixed-length digest by which the replicated log and the `OrderBook` store an Idempotency-Key.
 */
export function idempotencyDigestOf(key: string): IdempotencyDigest {
  return hash('sha256', key, 'hex').slice(0, 2 * idempotencyDigestBytes);
}

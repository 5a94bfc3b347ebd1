import type { Database } from 'holdfast';
import type { Clock } from 'holdfast/host';
import { SigningKeys } from 'holdfast/identity';
import { issuerName } from '../tokens.ts';
import { limits } from './limits.ts';
import type { AuthenTables } from './schema.ts';

export function openSigningKeys(
  database: Database<AuthenTables>,
  clock: Clock,
  restoreId?: string,
): Promise<SigningKeys> {
  const lifetimeMs = limits.tokenLifetimeMs;
  return SigningKeys.open(database, clock, {
    issuer: issuerName,
    table: 'signing_keys',
    lifetimeMs,
    restoreId,
  });
}

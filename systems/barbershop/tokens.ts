import type { IncomingHttpHeaders } from 'node:http';
import type { Credentials, Identity } from 'holdfast/identity';
import { HoldfastError } from 'holdfast/std';

/** The `iss` and `aud` claims of users' tokens. */
export const issuerName = 'authen';
export const tokenAudience = 'gateway';

export const badCredentials = (): HoldfastError =>
  new HoldfastError('unauthenticated', 'Invalid auth. credentials.');

/** Identifies the caller, with the error messages that the barbershop's clients expect. */
export async function identityOf(
  credentials: Credentials,
  headers: IncomingHttpHeaders,
): Promise<Identity> {
  const identity = await credentials.identify(headers).catch((error: unknown) => {
    throw error instanceof HoldfastError && error.code === 'unauthenticated' ? badCredentials() : error;
  });
  if (identity === undefined) throw new HoldfastError('unauthenticated', 'No auth. credentials provided.');
  return identity;
}

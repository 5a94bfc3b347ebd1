import type { IncomingHttpHeaders } from 'node:http';
import type { Clock } from '../../foundation/host/index.ts';
import { checkOptions, HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import type { Gateways } from './gateways.ts';
import { KeySource } from './key-source.ts';
import type { PublicKeys } from './keys.ts';
import { identityHeader } from './token-cache.ts';
import { type Identity, TokenVerifier } from './verifier.ts';

export interface CredentialsOptions {
  /** The name of this service, for which gateways sign identities. */
  readonly service: string;
  readonly gateways: Pick<Gateways, 'keyOf'>;
  readonly clock: Clock;
  /**
   * Set this to also accept bearer tokens that clients send directly, without a gateway. Revocations do not
   * apply to such tokens.
   */
  readonly tokens?:
    | { readonly issuer: string; readonly audience: string; readonly keys: () => Promise<PublicKeys> }
    | undefined;
}

const credentialsOptions: KnownOptions<CredentialsOptions> = {
  service: true,
  gateways: true,
  clock: true,
  tokens: { issuer: true, audience: true, keys: true },
};

/** Identifies the caller of a request by the identity that a gateway has signed for this service. */
export class Credentials {
  readonly #identityTokens: TokenVerifier;
  readonly #tokens: TokenVerifier | undefined;

  constructor(options: CredentialsOptions) {
    checkOptions('Credentials', options, credentialsOptions);
    const { service, gateways, clock, tokens } = options;
    this.#identityTokens = new TokenVerifier({
      issuer: 'gateway',
      audience: service,
      keys: gateways,
      clock,
    });
    this.#tokens =
      tokens && new TokenVerifier({ ...tokens, keys: new KeySource(tokens.keys, clock), clock });
  }

  /**
   * Returns undefined if the request has no credentials. Rejects with `unauthenticated` if they are invalid,
   * and with `unavailable` if the keys cannot be fetched.
   */
  async identify(headers: IncomingHttpHeaders): Promise<Identity | undefined> {
    const { [identityHeader]: pass, authorization } = headers;
    const tokens = this.#tokens;
    const signed = typeof pass === 'string' ? this.#identityTokens.verify(pass) : undefined;
    if (tokens === undefined || authorization === undefined) return signed;
    const direct = (): Promise<Identity> =>
      tokens.verify(/^bearer +(\S+)$/i.exec(authorization)?.[1] ?? '');
    // A new gateway's keys may still be unknown, so fall back on the bearer token that it forwarded.
    return signed === undefined ? direct() : signed.catch(direct);
  }

  /** Like `identify`, but also rejects with `unauthenticated` if there are no credentials. */
  async require(headers: IncomingHttpHeaders): Promise<Identity> {
    const identity = await this.identify(headers);
    if (identity !== undefined) return identity;
    throw new HoldfastError('unauthenticated', 'Sign in, and send the token through the gateway.');
  }
}

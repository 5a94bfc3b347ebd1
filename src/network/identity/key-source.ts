import { createLocalJWKSet, type JSONWebKeySet, type JWTVerifyGetKey } from 'jose';
import type { Clock } from '../../foundation/host/index.ts';
import type { PublicKeys } from './keys.ts';
import { limits } from './limits.ts';

/**
 * The public keys of an issuer, fetched on first use, for an unknown key, and periodically. While the issuer
 * is unreachable the known keys stay valid, so users stay signed in.
 */
export class KeySource {
  readonly #fetch: () => Promise<PublicKeys>;
  readonly #clock: Clock;
  readonly #retryMs: number;
  #find: JWTVerifyGetKey | undefined;
  #fetching: Promise<void> | undefined;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #failure: unknown;

  constructor(fetch: () => Promise<PublicKeys>, clock: Clock, retryMs: number = limits.keysRetryMs) {
    this.#retryMs = retryMs;
    this.#fetch = fetch;
    this.#clock = clock;
  }

  /** Returns the key that a token names. Rejects if it does not exist or cannot be fetched. */
  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    const ageMs = this.#clock.nowMs() - this.#askedAtMs;
    if (this.#find === undefined || ageMs > limits.keysKeptMs) await this.#refresh();
    try {
      return await this.#known(header, token);
    } catch (error) {
      if (this.#clock.nowMs() - this.#askedAtMs < this.#retryMs) throw error;
      await this.#refresh();
      return this.#known(header, token);
    }
  };

  async #known(...asked: Parameters<JWTVerifyGetKey>): Promise<Awaited<ReturnType<JWTVerifyGetKey>>> {
    if (this.#find === undefined) throw this.#failure;
    return this.#find(...asked);
  }

  #refresh(): Promise<void> {
    if (this.#clock.nowMs() - this.#askedAtMs < this.#retryMs && this.#fetching === undefined) {
      return Promise.resolve();
    }
    this.#fetching ??= this.#ask().finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  async #ask(): Promise<void> {
    this.#askedAtMs = this.#clock.nowMs();
    try {
      this.#find = keySetOf(await this.#fetch());
    } catch (error) {
      this.#failure = error;
    }
  }
}

/** Throws a plain error: a JOSEError would be taken for a fault of the token. */
function keySetOf(document: unknown): JWTVerifyGetKey {
  try {
    return createLocalJWKSet(document as JSONWebKeySet);
  } catch {
    const { jwks_uri: url } = Object(document) as { readonly jwks_uri?: unknown };
    if (typeof url !== 'string')
      throw new Error('The response is not a JSON Web Key Set: it has no list "keys".');
    throw new Error(
      `The response is an OpenID discovery document, not a key set: set jwksUrl to its jwks_uri, ${url}`,
    );
  }
}

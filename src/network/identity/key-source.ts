import type { JSONWebKeySet, JWTVerifyGetKey } from 'jose';
import * as errors from 'jose/errors';
import { createLocalJWKSet } from 'jose/jwks/local';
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
  #fetchedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * When each unknown key id last caused a fetch. Any client can send a token with an unknown key id, so
   * those fetches are rate-limited.
   */
  readonly #missedAtMs = new Map<string | undefined, number>();
  /** Why the latest fetch failed, if it did. */
  #failure: unknown;

  constructor(fetch: () => Promise<PublicKeys>, clock: Clock, retryMs: number = limits.keysRetryMs) {
    this.#retryMs = retryMs;
    this.#fetch = fetch;
    this.#clock = clock;
  }

  /** Returns the key that a token names. Rejects if it does not exist or cannot be fetched. */
  readonly keyOf: JWTVerifyGetKey = async (header, token) => {
    const ageMs = this.#clock.nowMs() - this.#fetchedAtMs;
    const isDue = ageMs >= (this.#find === undefined ? this.#retryMs : limits.keysKeptMs);
    if (isDue) await this.#refresh();
    const find = this.#find;
    try {
      if (find !== undefined) return await find(header, token);
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
      // Waits for a fetch in flight, and may then fetch again, because the earlier fetch may have begun
      // before the key was published.
      await this.#fetching;
      if (!isDue && !(await this.#has(header, token)) && this.#mayFetchFor(header.kid))
        void this.#refresh();
    }
    // Requests that arrive together all wait for the one fetch.
    await this.#fetching;
    // If the issuer's current keys could not be fetched, the token cannot be judged invalid.
    if (this.#find === undefined || this.#failure !== undefined) throw this.#failure;
    return this.#find(header, token);
  };

  async #has(...args: Parameters<JWTVerifyGetKey>): Promise<boolean> {
    try {
      return (await this.#find?.(...args)) !== undefined;
    } catch {
      return false;
    }
  }

  /**
   * Rate-limits fetches for an unknown key. Each key counts separately, so that stale tokens of a retired key
   * do not lock out tokens signed with a new key.
   */
  #mayFetchFor(kid: string | undefined): boolean {
    const nowMs = this.#clock.nowMs();
    for (const [each, atMs] of this.#missedAtMs) {
      if (nowMs - atMs >= this.#retryMs) this.#missedAtMs.delete(each);
    }
    if (this.#missedAtMs.has(kid) || this.#missedAtMs.size >= limits.unknownKeysMax) return false;
    this.#missedAtMs.set(kid, nowMs);
    return true;
  }

  #refresh(): Promise<void> {
    this.#fetching ??= this.#fetchKeys().finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  async #fetchKeys(): Promise<void> {
    this.#fetchedAtMs = this.#clock.nowMs();
    try {
      this.#find = keySetOf(await this.#fetch());
      this.#failure = undefined;
    } catch (error) {
      this.#failure = error;
    }
  }
}

/** Parses a key set. It throws a plain error, because a JOSEError would be mistaken for an invalid token. */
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

import type { JWTPayload, JWTVerifyOptions } from 'jose';
import * as errors from 'jose/errors';
import { jwtVerify } from 'jose/jwt/verify';
import type { Clock } from '../../foundation/host/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { KeySource } from './key-source.ts';
import { limits } from './limits.ts';
import { type Rejection, tokenRejectionOf } from './rejection.ts';
import { RevokedUsers } from './revoked-users.ts';

/** The user of a verified token. */
export interface Identity {
  readonly user: string;
  /** From `iat`, else from `nbf`; 0 if the token has neither. */
  readonly issuedAtMs: number;
  readonly expiresAtMs: number;
  readonly claims: Readonly<Record<string, unknown>>;
}

export interface VerifierOptions {
  readonly issuer: string;
  /**
   * The required `aud` claim. With `false` a token must have no `aud`, because a token with that claim is
   * meant for another service.
   */
  readonly audience: string | false;
  /** If given, the token's `azp` claim, or its `client_id` if it has no `azp`, must be in this list. */
  readonly authorizedParties?: readonly string[] | undefined;
  readonly keys: Pick<KeySource, 'keyOf'>;
  readonly clock: Clock;
  /** Receives the reason for a rejection, which the error of `verify` does not reveal to the client. */
  readonly onRejected?: ((rejection: Rejection) => void) | undefined;
  /** @internal The revocations, if they outlive this verifier. */
  readonly revoked?: RevokedUsers | undefined;
}

/**
 * Only asymmetric signatures are accepted: with `none` or a shared secret, parties other than the issuer
 * could sign tokens.
 */
const algorithms = [
  'EdDSA',
  'Ed25519',
  ...['ES', 'PS', 'RS'].flatMap((name) => [256, 384, 512].map((bits) => name + bits)),
];

const requiredClaims = ['exp', 'sub'];

const notSigned = 'The credentials are not a signed JWT; opaque and encrypted tokens cannot be verified.';
const revoked = "The token was issued before its user's tokens were revoked.";
const undated = "The user's tokens were revoked, and this one has no iat or nbf to show that it is newer.";

/**
 * Verifies tokens and caches the verdicts, because a signature costs a hundred times as much as the rest of a
 * request. A verdict is kept until the token expires or its user's tokens are revoked. A rejection is kept
 * briefly, so that repeating a bad token costs the sender more than the verifier.
 */
export class TokenVerifier {
  readonly #options: VerifierOptions;
  readonly #good = new Map<string, Identity>();
  #goodCharacters = 0;
  /**
   * Expiry times of cached rejections. They are kept apart from valid tokens, because any client can flood
   * them.
   */
  readonly #bad = new Map<string, number>();
  readonly #revoked: RevokedUsers;

  constructor(options: VerifierOptions) {
    this.#options = options;
    this.#revoked = options.revoked ?? new RevokedUsers();
  }

  /** Returns the cached verdict: the identity, `null` for a bad token, or undefined if there is none. */
  known(token: string): Identity | null | undefined {
    const identity = this.#good.get(token);
    const untilMs = identity?.expiresAtMs ?? this.#bad.get(token);
    if (untilMs === undefined) return undefined;
    const isRevoked = identity !== undefined && this.#revoked.includes(identity);
    if (!isRevoked && this.#options.clock.wallMs() < untilMs) return identity ?? null;
    this.#forget(token);
    this.#bad.delete(token);
    return undefined;
  }

  /** Rejects with `unauthenticated`, or with `unavailable` when the issuer's keys cannot be had. */
  async verify(token: string): Promise<Identity> {
    const known = this.known(token);
    if (known !== undefined) return known ?? refuse();
    const identity = await this.verifyIgnoringRevocation(token);
    if (this.#revoked.includes(identity))
      return this.#reject({ kind: 'revoked', reason: identity.issuedAtMs === 0 ? undated : revoked });
    this.#remember(token, identity);
    return identity;
  }

  /** Like `verify`, but accepts a revoked token. The result says whose it was, and grants nothing. */
  async verifyIgnoringRevocation(token: string): Promise<Identity> {
    if (this.known(token) === null) return refuse();
    const { issuer, audience, keys, clock } = this.#options;
    if (token.length > limits.tokenCharactersMax) {
      const reason = `The token has ${token.length} characters; the limit is ${limits.tokenCharactersMax}.`;
      return this.#reject({ kind: 'size', reason });
    }
    if (!form.test(token)) return this.#reject({ kind: 'malformed', reason: notSigned });
    const currentDate = new Date(clock.wallMs());
    const clockTolerance = limits.clockToleranceS;
    const options = {
      issuer,
      ...(audience !== false && { audience }),
      algorithms,
      clockTolerance,
      currentDate,
      requiredClaims,
    };
    try {
      const payload = await claimsOf(token, keys, options);
      checkRecipient(payload, this.#options);
      // A token that does not say when it was issued must be assumed to predate any revocation.
      const { sub, nbf = 0, iat = nbf, exp = 0 } = payload;
      return { user: String(sub), issuedAtMs: iat * 1_000, expiresAtMs: exp * 1_000, claims: payload };
    } catch (error) {
      if (error instanceof HoldfastError) throw error;
      if (!(error instanceof errors.JOSEError)) throw withoutKeys(error);
      // A token whose key is unknown, or that is not valid yet, may be valid a moment later.
      const isEarly = error instanceof errors.JWTClaimValidationFailed && error.claim === 'nbf';
      if (!(error instanceof errors.JWKSNoMatchingKey || isEarly)) {
        this.#bad.set(token, clock.wallMs() + limits.refusedKeptMs);
        dropFirst(this.#bad, limits.refusedKept);
      }
      return this.#reject(tokenRejectionOf(error, token, { ...options, audience }));
    }
  }

  /** Revokes all of the user's tokens issued until now, or until the given time. */
  revoke(user: string, untilMs: number = this.#options.clock.wallMs()): void {
    this.#revoked.add(user, untilMs);
  }

  #reject(rejection: Rejection): never {
    this.#options.onRejected?.(rejection);
    return refuse();
  }

  #remember(token: string, identity: Identity): void {
    this.#forget(token);
    this.#good.set(token, identity);
    this.#goodCharacters += token.length;
    for (const oldest of this.#good.keys()) {
      if (this.#good.size <= limits.tokensKept && this.#goodCharacters <= limits.tokenCharactersKept)
        return;
      this.#forget(oldest);
    }
  }

  #forget(token: string): void {
    if (this.#good.delete(token)) this.#goodCharacters -= token.length;
  }
}

/** @internal Returns the time from which the token of this identity is rejected as expired. */
export const rejectedFromMs = ({ expiresAtMs }: Identity): number =>
  expiresAtMs + limits.clockToleranceS * 1_000;

/**
 * An identity provider issues tokens for many applications, so a token must name this one as its recipient.
 */
function checkRecipient(payload: JWTPayload, { audience, authorizedParties }: VerifierOptions): void {
  if (audience === false && payload.aud !== undefined) {
    throw new errors.JWTClaimValidationFailed('unexpected "aud" claim', payload, 'aud');
  }
  if (audience !== false && authorizedParties === undefined) return;

  // Amazon Cognito's access tokens have `client_id` instead of `azp`.
  const claim = payload.azp === undefined && payload.client_id !== undefined ? 'client_id' : 'azp';
  if (authorizedParties?.includes(payload[claim] as string)) return;
  const text = `${claim} ${JSON.stringify(payload[claim])?.slice(0, 200)} is not among authorizedParties`;
  throw new errors.JWTClaimValidationFailed(text, payload, claim);
}

/** A token without `kid` matches every key of its type, as during a key rotation: each one is tried. */
async function claimsOf(
  token: string,
  keys: VerifierOptions['keys'],
  options: JWTVerifyOptions,
): Promise<JWTPayload> {
  try {
    return (await jwtVerify(token, keys.keyOf, options)).payload;
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error;
    for await (const key of error) {
      try {
        return (await jwtVerify(token, key, options)).payload;
      } catch (failure) {
        if (!(failure instanceof errors.JWSSignatureVerificationFailed)) throw failure;
      }
    }
    throw new errors.JWSSignatureVerificationFailed();
  }
}

const form = /^[\w-]+\.[\w-]+\.[\w-]+$/;

function dropFirst(map: Map<string, unknown>, sizeMax: number): void {
  if (map.size <= sizeMax) return;
  const [first] = map.keys();
  map.delete(first as string);
}

function refuse(): never {
  throw new HoldfastError('unauthenticated', 'The token is not valid, or not any more: sign in again.');
}

function withoutKeys(cause: unknown): HoldfastError {
  const text = 'The token issuer cannot be reached: no user can be recognised for now.';
  return new HoldfastError('unavailable', text, { cause, mayHaveExecuted: false });
}

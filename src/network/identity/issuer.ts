import { SignJWT } from 'jose/jwt/sign';
import type { Clock } from '../../foundation/host/index.ts';
import type { KeySet } from './keys.ts';

export interface TokenContent {
  readonly user: string;
  /** The recipient that the token is meant for. */
  readonly audience: string;
  readonly lifetimeMs: number;
  /** Additional claims, by name. */
  readonly claims?: Readonly<Record<string, unknown>> | undefined;
}

/** Issues signed JSON Web Tokens (RFC 7519). */
export class TokenIssuer {
  readonly #name: string;
  readonly #keys: KeySet;
  readonly #clock: Clock;

  constructor(name: string, keys: KeySet, clock: Clock) {
    this.#name = name;
    this.#keys = keys;
    this.#clock = clock;
  }

  issue({ user, audience, lifetimeMs, claims }: TokenContent): Promise<string> {
    const { id, privateKey } = this.#keys.current;
    const nowMs = this.#clock.wallMs();
    return (
      new SignJWT({ ...claims })
        .setProtectedHeader({ alg: 'EdDSA', kid: id, typ: 'JWT' })
        .setIssuer(this.#name)
        .setSubject(user)
        .setAudience(audience)
        // `iat` keeps fractional seconds, because a revocation and a new token may fall within the same
        // second.
        .setIssuedAt(nowMs / 1_000)
        .setExpirationTime(new Date(nowMs + lifetimeMs))
        .sign(privateKey)
    );
  }
}

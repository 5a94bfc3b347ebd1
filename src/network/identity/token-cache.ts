import type { Clock } from '../../foundation/host/index.ts';
import type { TokenIssuer } from './issuer.ts';
import { limits } from './limits.ts';
import type { Identity } from './verifier.ts';

/**
 * The header that identifies the user to a service: a short-lived token, signed by a gateway for this service
 * alone.
 */
export const identityHeader = 'x-holdfast-identity';

/** Claims that describe the user's token rather than the user. */
const ofOneToken = new Set(['iss', 'sub', 'aud', 'exp', 'nbf', 'iat', 'jti']);

interface Pass {
  readonly token: string;
  readonly renewAtMs: number;
}

/**
 * Caches the identity tokens that a gateway signs for each user and service. A token is reused for all
 * requests until it is due for renewal. @internal
 */
export class IdentityTokenCache {
  readonly #issuer: TokenIssuer;
  readonly #clock: Clock;
  /** The map is weak, so tokens are collected together with their identity. */
  readonly #tokens = new WeakMap<Identity, Map<string, Pass>>();

  constructor(issuer: TokenIssuer, clock: Clock) {
    this.#issuer = issuer;
    this.#clock = clock;
  }

  /** Returns the cached token, or undefined if `make` must be called first. */
  known(identity: Identity, service: string): string | undefined {
    const pass = this.#tokens.get(identity)?.get(service);
    return pass !== undefined && this.#clock.nowMs() < pass.renewAtMs ? pass.token : undefined;
  }

  async make(identity: Identity, service: string): Promise<string> {
    const { user, claims } = identity;
    const own = Object.fromEntries(Object.entries(claims).filter(([name]) => !ofOneToken.has(name)));
    const lifetimeMs = limits.passLifetimeMs;
    const renewAtMs = this.#clock.nowMs() + lifetimeMs - limits.passRenewedBeforeMs;
    const token = await this.#issuer.issue({ user, audience: service, lifetimeMs, claims: own });
    const passes = this.#tokens.get(identity) ?? new Map<string, Pass>();
    passes.set(service, { token, renewAtMs });
    this.#tokens.set(identity, passes);
    return token;
  }
}

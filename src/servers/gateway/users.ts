import type { Clock } from '../../foundation/host/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import type { Calls } from '../../network/calls/index.ts';
import type { HttpHeadParser } from '../../network/http1/index.ts';
import {
  type Identity,
  IdentityTokenCache,
  type KeySet,
  KeySource,
  type PublicKeys,
  type Rejection,
  TokenIssuer,
  TokenVerifier,
} from '../../network/identity/index.ts';
import type { AuthRules, ResolvedRouteConfig } from './config/index.ts';
import { gatewayHeaderCodes } from './forward/headers.ts';
import { limits } from './limits.ts';
import { RateLimitedLog } from './rate-limited-log.ts';
import type { Revocations } from './revocations/revocations.ts';

/** The authenticated user of a request, and the identity that the service gets. */
export interface AuthenticatedUser {
  readonly identity: Identity;
  /** The identity token, signed for the service. */
  readonly pass: string;
  readonly tokenCharacters: number;
}

/** Where services fetch the keys that verify the gateway's identity tokens. */
export const identityKeysPath = '/_holdfast/identity-keys';

interface UserAuthenticatorOptions {
  readonly keys: KeySet;
  readonly calls: Calls;
  readonly log: Logger;
  readonly clock: Clock;
  readonly revocations: Revocations;
}

/** Authenticates users by their tokens, and signs their identities for services. */
export class UserAuthenticator {
  readonly #verifier: TokenVerifier;
  readonly #identityTokens: IdentityTokenCache;
  readonly #revocations: Revocations;
  readonly #log: RateLimitedLog;
  /** Where the issuer's keys are, for the log. */
  readonly #keysAt: string;

  constructor(rules: AuthRules, options: UserAuthenticatorOptions) {
    const { keys, calls, log, clock, revocations } = options;
    this.#revocations = revocations;
    const { keysAt, ...expected } = rules;
    const source = new KeySource(() => fetchKeys(keysAt, calls), clock);
    this.#log = new RateLimitedLog(log, clock);
    this.#keysAt = 'url' in keysAt ? keysAt.url : keysAt.service;
    const onRejected = ({ kind, reason }: Rejection): void =>
      this.#log.write('warn', kind, { status: 'token rejected', error: reason });
    this.#verifier = new TokenVerifier({
      ...expected,
      keys: source,
      clock,
      onRejected,
      revoked: revocations.users,
    });
    this.#identityTokens = new IdentityTokenCache(new TokenIssuer('gateway', keys, clock), clock);
  }

  /**
   * Checks only the cache. Returns null for an invalid token, and undefined if `recognise` must verify it.
   */
  known(token: string, service: string): AuthenticatedUser | null | undefined {
    const identity = this.#verifier.known(token);
    if (identity === null || identity === undefined) return identity;
    const pass = this.#identityTokens.known(identity, service);
    return pass === undefined ? undefined : { identity, pass, tokenCharacters: token.length };
  }

  /** Returns null for an invalid token. Rejects with `unavailable` if the token cannot be verified now. */
  async recognise(token: string, service: string): Promise<AuthenticatedUser | null> {
    if (!this.#revocations.areKnown) {
      const text = 'The revoked tokens cannot be read, so no token is accepted: try again in a moment.';
      throw new HoldfastError('unavailable', text, { mayHaveExecuted: false });
    }

    try {
      const identity = await this.#verifier.verify(token);
      return {
        identity,
        pass: await this.#identityTokens.make(identity, service),
        tokenCharacters: token.length,
      };
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'unauthenticated') return null;
      this.#log.write('error', 'keys', { status: 'keys unavailable', keys: this.#keysAt, error });
      throw error;
    }
  }

  /** The user that an authentic, unexpired token was issued to, even if it has been revoked. */
  formerUser(token: string): Promise<string | undefined> {
    return this.#verifier.verifyIgnoringRevocation(token).then(
      ({ user }) => user,
      () => undefined,
    );
  }
}

/** Returns the token of `Authorization: Bearer`, or the empty string for any other scheme. */
export function bearerToken(head: HttpHeadParser): string | undefined {
  for (let index = 0; index < head.fieldCount; index++) {
    if (head.codeAt(index) !== gatewayHeaderCodes.authorization) continue;
    return parseBearerToken(head.valueAt(index));
  }
  return undefined;
}

export function parseBearerToken(credentials: string): string {
  return /^bearer /i.test(credentials) ? credentials.slice('bearer '.length).trim() : '';
}

/** Whether the service gets only the signed identity, which has all the claims of the token. */
export function shouldDropBearerToken(
  { forwardToken }: ResolvedRouteConfig,
  user: AuthenticatedUser | undefined,
): boolean {
  if (user === undefined) return false;
  return !(forwardToken ?? user.tokenCharacters <= limits.forwardedTokenCharactersMax);
}

async function fetchKeys(at: AuthRules['keysAt'], calls: Calls): Promise<PublicKeys> {
  if ('service' in at) {
    const response = await calls.request(at.service, { path: '/.well-known/jwks.json' });
    if (response.status === 200) return response.json() as PublicKeys;
    throw new HoldfastError('unavailable', `${at.service} responded with status ${response.status}.`);
  }
  const response = await fetch(at.url, { signal: AbortSignal.timeout(limits.keysTimeoutMs) });
  const text = await response.text();
  if (!response.ok) throw new Error(`The response has status ${response.status}.`);
  try {
    return JSON.parse(text) as PublicKeys;
  } catch {
    throw new Error(
      `The response is not JSON; its content type is ${response.headers.get('content-type')}.`,
    );
  }
}

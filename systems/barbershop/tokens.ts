import type { IncomingHttpHeaders } from 'node:http';
import { HoldfastError } from 'holdfast';
import { Credentials, Gateways, type Identity, identityHeader, type PublicKeys } from 'holdfast/identity';
import { admitsLabClients, isLabMode, type ServiceContext } from 'holdfast/service';
import type { ShopMode } from './contracts/account-forms.ts';
import { parseId } from './contracts/schemas.ts';
import { limits } from './limits.ts';

/** The `iss` and `aud` claims of users' tokens. */
export const issuerName = 'authen';
export const tokenAudience = 'gateway';

export const invalidCredentialsError = (): HoldfastError =>
  new HoldfastError('unauthenticated', 'Invalid auth. credentials.');

export interface AuthenticatedCaller {
  readonly id: number;
  readonly userType: string;
  readonly session: number;
  readonly claims?: Identity['claims'];
}

export const isOwner = ({ userType }: AuthenticatedCaller): boolean => userType === 'admin';
export const isStaff = (user: AuthenticatedCaller): boolean =>
  isOwner(user) || user.userType === 'employee';

/**
 * After a restore, a user's id is given out again. An account of a managed shop therefore begins with a
 * random session number in this range, which the tokens of the id's former user do not have.
 */
export const firstManagedSession = { min: 2 ** 20, max: 2 ** 30 };

/** Whether only authen can tell that the token belongs to the present user of its id. */
export const isOfManagedAccount = ({ session }: AuthenticatedCaller): boolean =>
  session >= firstManagedSession.min;

/** The identity used for an operation that needs no authentication in lab mode (`AUTH=lab`). */
export const labModeCaller: AuthenticatedCaller = { id: 0, userType: 'admin', session: 0 };

export interface UserDirectory<Who> {
  /** Finds the user whom the `X-User` header names. The header is trusted only in lab mode (`AUTH=lab`). */
  claimed?(id: number): Promise<Who | undefined>;
  /**
   * Finds a token's user. A gateway rejects the tokens of ended sessions, but a token may also be sent
   * directly to the service.
   */
  holder(token: AuthenticatedCaller, isDirect: boolean): Promise<Who | undefined>;
  /** Returns the public keys that verify tokens. By default they are fetched from authen. */
  keys?(): Promise<PublicKeys>;
}

export type IdentityVerifier<Who extends AuthenticatedCaller> = ReturnType<
  typeof openIdentityVerifier<Who>
>;

/** Identifies users by their tokens, with the error messages that the barbershop's clients expect. */
export function openIdentityVerifier<Who extends AuthenticatedCaller>(
  context: ServiceContext,
  directory: UserDirectory<Who>,
) {
  const { name: service, calls, env, host, log } = context;
  const isLab = isLabMode(env);
  if (isLab) log.warn('AUTH=lab: ANY CLIENT may read and change all data, and say who they are.');
  const gateways = new Gateways(context);
  const keys = directory.keys ?? (() => keysAt(calls));
  const tokens = { issuer: issuerName, audience: tokenAudience, keys };
  const credentials = new Credentials({ service, gateways, tokens, clock: host.clock });
  let isWaitingForAuthen = admitsLabClients(env);

  /**
   * Only authen knows whether the shop is managed, and then it refuses to start under `--lab`. So no caller
   * is trusted until authen has responded once.
   */
  async function admitLabCaller(): Promise<AuthenticatedCaller> {
    if (isWaitingForAuthen) await keys();
    isWaitingForAuthen = false;
    return labModeCaller;
  }

  /** Rejects with `unauthenticated` if the request has no valid identity. */
  async function identify(headers: IncomingHttpHeaders): Promise<Who & Pick<Identity, 'claims'>> {
    const claimedId = isLab ? parseId(String(headers['x-user'])) : 0;
    if (claimedId !== 0) await admitLabCaller();
    const claimed = claimedId === 0 ? undefined : await directory.claimed?.(claimedId);
    if (claimed !== undefined) return { ...claimed, claims: {} };
    const identity = await credentials.identify(headers).catch((error: unknown) => {
      throw isUnauthenticatedError(error) ? invalidCredentialsError() : error;
    });
    if (identity === undefined)
      throw new HoldfastError('unauthenticated', 'No auth. credentials provided.');
    const { claims } = identity;
    const token = {
      id: parseId(identity.user),
      userType: String(claims.user_type),
      session: claims.session as number,
    };
    const user = await directory.holder(token, headers[identityHeader] === undefined);
    if (user === undefined || user.session !== token.session) throw invalidCredentialsError();
    return { ...user, claims };
  }

  return { isLab, gateways, admitLabCaller, identify, close: gateways.close };
}

export const isUnauthenticatedError = (error: unknown): boolean =>
  error instanceof HoldfastError && error.code === 'unauthenticated';

async function keysAt(calls: ServiceContext['calls']): Promise<PublicKeys> {
  const response = await calls.request('authen', { path: '/.well-known/jwks.json' });
  if (response.status === 200) return JSON.parse(response.text()) as PublicKeys;
  throw new HoldfastError('unavailable', `authen responded with status ${response.status}.`);
}

/**
 * Whether the user may create or see a way into the shop. In a managed shop their token must come from a
 * recent password, which the finder of a signed-in phone does not know. An unknown mode counts as managed.
 */
export function mayGrantAccess(
  { claims }: AuthenticatedCaller,
  mode: ShopMode | undefined,
  nowMs: number,
): boolean {
  const givenAtS = claims?.password_time;
  const isFresh = typeof givenAtS === 'number' && nowMs - givenAtS * 1_000 < limits.freshSessionMs;
  return isFresh || mode === 'open';
}

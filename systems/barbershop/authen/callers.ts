import type { IncomingHttpHeaders } from 'node:http';
import type { SigningKeys } from 'holdfast/identity';
import { Credentials, type Gateways, type Identity } from 'holdfast/identity';
import { isLabMode, keyCheck, type ServiceContext } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { idIn } from '../requests.ts';
import { badCredentials, identityOf, issuerName, tokenAudience } from '../tokens.ts';
import type { User, Users } from './users.ts';

/** A caller with the claims of the token that it brought. */
export interface Caller {
  readonly user: User;
  readonly claims: Identity['claims'];
}

/**
 * Identifies the caller by a gateway's signed identity for this service, or by a token sent directly. The
 * database is authoritative, so a deleted user or a revoked session is rejected at once, even if a gateway
 * still accepts it.
 */
export class Callers {
  readonly isLab: boolean;
  readonly #users: Users;
  readonly #credentials: Credentials;
  readonly #hasKey: (headers: IncomingHttpHeaders) => boolean;
  readonly #isKeySet: boolean;

  constructor(
    parts: { readonly users: Users; readonly keys: SigningKeys; readonly gateways: Gateways },
    { env, host: { clock } }: Pick<ServiceContext, 'env' | 'host'>,
  ) {
    const { users, keys, gateways } = parts;
    this.#users = users;
    this.isLab = isLabMode(env);
    const tokenKeys = async () => keys.publicKeys;
    const tokens = { issuer: issuerName, audience: tokenAudience, keys: tokenKeys };
    this.#credentials = new Credentials({ service: 'authen', gateways, tokens, clock });
    this.#hasKey = keyCheck(env.clusterKey);
    this.#isKeySet = env.clusterKey !== undefined;
  }

  /** Rejects with `unauthenticated` if the request has no valid identity. */
  async identify(headers: IncomingHttpHeaders): Promise<Caller> {
    const claimed = this.isLab ? await this.#claimed(headers['x-user']) : undefined;
    if (claimed !== undefined) return { user: claimed, claims: {} };
    const { user: id, claims } = await identityOf(this.#credentials, headers);
    const user = await this.#users.find(idIn(id) ?? 0);
    if (user === undefined || claims.session !== user.session) throw badCredentials();
    return { user, claims };
  }

  /** Requires a signed-in user, except in lab mode. */
  async requireUser(headers: IncomingHttpHeaders): Promise<void> {
    if (!this.isLab) await this.identify(headers);
  }

  /** Requires an admin, or the user with the given id. */
  async requireAdmin(headers: IncomingHttpHeaders, orUser?: number): Promise<void> {
    if (this.isLab) return;
    const { user } = await this.identify(headers);
    if (user.userType === 'admin' || user.id === orUser) return;
    throw new HoldfastError('permission_denied', 'You are not allowed to do that.');
  }

  /**
   * Whether the caller is another service. Without a cluster key any gRPC caller is, since no gateway routes
   * gRPC here.
   */
  isService(headers: IncomingHttpHeaders, over: 'http' | 'grpc'): boolean {
    return (this.#isKeySet || over === 'grpc') && this.#hasKey(headers);
  }

  async #claimed(header: string | string[] | undefined): Promise<User | undefined> {
    const id = typeof header === 'string' ? idIn(header) : undefined;
    return id === undefined ? undefined : this.#users.find(id);
  }
}

import type { IncomingHttpHeaders } from 'node:http';
import { Credentials, type Gateways, type Identity } from 'holdfast/identity';
import { isLabMode, keyCheck, type ServiceContext } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { idIn } from '../requests.ts';
import { badCredentials, identityOf, issuerName, tokenAudience } from '../tokens.ts';
import type { SigningKeys } from './signing-keys.ts';
import type { User, Users } from './users.ts';

/** A caller with the claims of the token that it brought. */
export interface Caller {
  readonly user: User;
  readonly claims: Identity['claims'];
}

/**
 * Who asks: by the word of a gateway, signed for this service, or by a token of ours that comes directly.
 * The database has the last word, so that a deleted user, or one whose sessions were ended, is nobody at
 * once, whatever a gateway still believes.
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

  /** Rejects with `unauthenticated` where it is nobody. */
  async identify(headers: IncomingHttpHeaders): Promise<Caller> {
    const claimed = this.isLab ? await this.#claimed(headers['x-user']) : undefined;
    if (claimed !== undefined) return { user: claimed, claims: {} };
    const { user: id, claims } = await identityOf(this.#credentials, headers);
    const user = await this.#users.find(idIn(id) ?? 0);
    if (user === undefined || claims.session !== user.session) throw badCredentials();
    return { user, claims };
  }

  /** A row for users, which in a lab is for everybody. */
  async requireUser(headers: IncomingHttpHeaders): Promise<void> {
    if (!this.isLab) await this.identify(headers);
  }

  /** A row for admins, and for the user with the given id. */
  async requireAdmin(headers: IncomingHttpHeaders, orUser?: number): Promise<void> {
    if (this.isLab) return;
    const { user } = await this.identify(headers);
    if (user.userType === 'admin' || user.id === orUser) return;
    throw new HoldfastError('permission_denied', 'You are not allowed to do that.');
  }

  /** Another service of ours. Without a cluster key over gRPC, which no gateway leads here, everybody is. */
  isService(headers: IncomingHttpHeaders, over: 'http' | 'grpc'): boolean {
    return (this.#isKeySet || over === 'grpc') && this.#hasKey(headers);
  }

  async #claimed(header: string | string[] | undefined): Promise<User | undefined> {
    const id = typeof header === 'string' ? idIn(header) : undefined;
    return id === undefined ? undefined : this.#users.find(id);
  }
}

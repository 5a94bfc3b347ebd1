import type { IncomingHttpHeaders } from 'node:http';
import {
  Credentials,
  type CredentialsOptions,
  type Gateways,
  identityHeader,
  type PublicKeys,
} from 'holdfast/identity';
import { isLabMode, type ServiceContext } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { idIn } from '../requests.ts';
import { badCredentials, identityOf, issuerName, tokenAudience } from '../tokens.ts';
import type { People } from './people.ts';
import type { Person } from './person.ts';

/** Identifies and authorizes callers. */
export class Callers {
  readonly isLab: boolean;
  readonly #people: People;
  readonly #credentials: Credentials;

  constructor(
    { people, gateways }: { readonly people: People; readonly gateways: Gateways },
    { calls, env, host: { clock } }: Pick<ServiceContext, 'calls' | 'env' | 'host'>,
  ) {
    this.isLab = isLabMode(env);
    this.#people = people;
    this.#credentials = new Credentials({ service: 'chat', gateways, tokens: tokensOf(calls), clock });
  }

  /** Rejects with `unauthenticated` if the request has no valid identity. */
  async identify(headers: IncomingHttpHeaders): Promise<Person> {
    const claimed = this.isLab ? await this.#claimed(headers['x-user']) : undefined;
    if (claimed !== undefined) return claimed;
    const { user, claims } = await identityOf(this.#credentials, headers);
    const id = idIn(user) ?? 0;
    // A gateway learns of ended sessions at once. A token sent directly has to be checked with authen.
    const isDirect = headers[identityHeader] === undefined;
    const person = await (isDirect
      ? this.#people.askOrFind(id)
      : this.#people.inSession(id, claims.session));
    if (person === undefined || person.session !== claims.session) throw badCredentials();
    return person;
  }

  /** For a route that requires a user. */
  async requireUser(headers: IncomingHttpHeaders): Promise<Person> {
    try {
      return await this.identify(headers);
    } catch (error) {
      const isNobody = error instanceof HoldfastError && error.code === 'unauthenticated';
      throw this.isLab && isNobody ? notAllowed() : error;
    }
  }

  /** For a route that is open to all in lab mode, where it returns undefined. */
  async requireUserOutsideLab(headers: IncomingHttpHeaders): Promise<Person | undefined> {
    return this.isLab ? undefined : this.identify(headers);
  }

  async #claimed(header: string | string[] | undefined): Promise<Person | undefined> {
    const id = typeof header === 'string' ? idIn(header) : undefined;
    return id === undefined ? undefined : this.#people.find(id);
  }
}

/** How to verify tokens that come directly, with the keys that authen publishes. */
export function tokensOf(calls: ServiceContext['calls']): CredentialsOptions['tokens'] {
  const keys = async (): Promise<PublicKeys> => {
    const response = await calls.request('authen', { path: '/.well-known/jwks.json' });
    if (response.status === 200) return JSON.parse(response.text()) as PublicKeys;
    throw new HoldfastError('unavailable', `authen responded with status ${response.status}.`);
  };
  return { issuer: issuerName, audience: tokenAudience, keys };
}

export const notAllowed = (): HoldfastError =>
  new HoldfastError('permission_denied', 'You are not allowed to do that.');

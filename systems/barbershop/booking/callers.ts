import type { IncomingHttpHeaders } from 'node:http';
import { Credentials, type Gateways, identityHeader } from 'holdfast/identity';
import { isLabMode, type ServiceContext } from 'holdfast/service';
import type { Guard } from 'holdfast/transactions';
import { notAllowed, tokensOf } from '../chat/callers.ts';
import type { Check } from '../chat/people.ts';
import type { Person } from '../chat/person.ts';
import { userKey } from '../deletion/wire.ts';
import { idIn } from '../requests.ts';
import { badCredentials, identityOf } from '../tokens.ts';
import { isErased } from './deletion.ts';
import type { Tables } from './schema.ts';

export type Caller = Pick<Person, 'id' | 'userType'>;

/** Returns the caller of a request, and rejects if there is none. */
export type Identify = (headers: IncomingHttpHeaders) => Promise<Caller>;

export function identifier(
  {
    check,
    guard,
    gateways,
  }: { readonly check: Check; readonly guard: Guard<Tables>; readonly gateways: Gateways },
  { calls, database, env, host: { clock } }: ServiceContext<Tables>,
): Identify {
  const isLab = isLabMode(env);
  const credentials = new Credentials({ service: 'booking', gateways, tokens: tokensOf(calls), clock });
  return async (headers) => {
    const claimedId = isLab ? idIn(String(headers['x-user'])) : undefined;
    const claimed = claimedId === undefined ? undefined : await check(claimedId);
    if (claimed !== undefined) return claimed;
    if (isLab && headers.authorization === undefined) throw notAllowed();
    const { user, claims } = await identityOf(credentials, headers);
    const id = idIn(user) ?? 0;
    await guard.wait([userKey(id)]);
    if (await isErased(database, id)) throw badCredentials();
    // A gateway knows which sessions have ended. For a token that comes directly, authen is queried.
    if (headers[identityHeader] === undefined && (await check(id))?.session !== claims.session)
      throw badCredentials();
    return { id, userType: String(claims.user_type) };
  };
}

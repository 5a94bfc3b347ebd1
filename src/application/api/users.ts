import type { IncomingHttpHeaders } from 'node:http';
import { HoldfastError } from '../../foundation/std/index.ts';
import { keyCheck, type ServiceContext } from '../service/index.ts';
import { type User, userHeader } from './wire.ts';

export interface Users {
  /** Returns undefined for an anonymous request, and rejects with `unauthenticated` for a forged one. */
  identify(headers: IncomingHttpHeaders): Promise<User | undefined>;
  close(): void;
}

/** Identifies callers by a gateway's signature, or by the word of a service that has the cluster key. */
export async function openUsers(service: string, context: ServiceContext): Promise<Users> {
  const { Credentials, Gateways } = await import('../../network/identity/index.ts');
  const { clusterKey } = context.env;
  const gateways = new Gateways(context);
  const credentials = new Credentials({ service, gateways, clock: context.host.clock });
  const hasKey = keyCheck(clusterKey);
  return {
    async identify(headers) {
      const named = headers[userHeader];
      if (named === undefined) {
        const identity = await credentials.identify(headers);
        return identity && { id: identity.user, claims: identity.claims };
      }
      if (clusterKey !== undefined && hasKey(headers)) return decodeUser(String(named));
      const text = 'A call on behalf of a user needs the cluster key: set CLUSTER_KEY for both services.';
      throw new HoldfastError('unauthenticated', text);
    },
    close: gateways.close,
  };
}

function decodeUser(text: string): User {
  try {
    const { id, claims = {} } = JSON.parse(Buffer.from(text, 'base64url').toString()) as Partial<User>;
    if (typeof id === 'string') return { id, claims };
  } catch {
    // Reported below.
  }
  throw new HoldfastError('invalid_argument', `${userHeader} must be {"id":"..."} in base64url.`);
}

import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  callerCheck,
  type EndpointRequest,
  type EndpointResponse,
  keyCheck,
  type ServiceContext,
} from '../../service/index.ts';
import type { Api, Binding } from '../contract.ts';
import { type User, type UserWithId, userHeader } from '../wire.ts';
import type { OperationRequest } from './exchange.ts';
import { errorResponse } from './failures.ts';

export interface RequestAuthenticator {
  /** Whether the service has its own `authenticate`. */
  readonly isOwn: boolean;
  /** Returns undefined for an anonymous request, and rejects with `unauthenticated` for a forged one. */
  identify(
    request: OperationRequest,
    binding: Binding,
    raw: EndpointRequest,
  ): Promise<UserWithId | undefined>;
  close(): void;
}

export type AuthenticateCallback = (request: OperationRequest, binding: Binding) => unknown;

/**
 * Identifies the user of a request. A calling service with the cluster key may name the user in a header.
 * Otherwise the user comes from this service's `authenticate` or, without that function, from the identity
 * that the gateway has signed.
 */
export async function openRequestAuthenticator(
  service: string,
  context: ServiceContext,
  authenticate: AuthenticateCallback | undefined,
): Promise<RequestAuthenticator> {
  const { clusterKey } = context.env;
  const hasKey = keyCheck(clusterKey);
  const checkCaller = callerCheck(
    context.host,
    context.allowed?.users,
    'allow.users, who may pass on a user',
  );
  const users = authenticate ? ownUsers(authenticate) : await gatewayUsers(service, context);

  return {
    ...users,
    async identify(request, binding, raw) {
      const named = request.headers[userHeader];
      if (named === undefined) return users.identify(request, binding, raw);

      if (clusterKey !== undefined && hasKey(request.headers)) {
        checkCaller(raw);
        return decodeUser(String(named), users.isOwn);
      }

      const text = 'A call on behalf of a user needs the cluster key: set CLUSTER_KEY for both services.';
      throw new HoldfastError('unauthenticated', text);
    },
  };
}

const isUser = (value: unknown): value is UserWithId => {
  const { id } = Object(value) as Partial<UserWithId>;
  return typeof id === 'string' || Number.isFinite(id);
};

function ownUsers(authenticate: AuthenticateCallback): RequestAuthenticator {
  return {
    isOwn: true,
    async identify(request, binding) {
      const user = (await authenticate(request, binding)) ?? undefined;
      if (user === undefined || isUser(user)) return user;
      throw new TypeError('authenticate must return an object with an id, or undefined.');
    },
    close() {},
  };
}

async function gatewayUsers(service: string, context: ServiceContext): Promise<RequestAuthenticator> {
  const { Credentials, Gateways } = await import('../../../network/identity/index.ts');
  const gateways = new Gateways(context);
  const credentials = new Credentials({ service, gateways, clock: context.host.clock });
  return {
    isOwn: false,
    async identify({ headers }) {
      const identity = await credentials.identify(headers);
      return identity && { id: identity.user, claims: identity.claims };
    },
    close: gateways.close,
  };
}

function decodeUser(text: string, isOwn: boolean): UserWithId | User {
  try {
    const user: unknown = JSON.parse(Buffer.from(text, 'base64url').toString());
    if (isUser(user)) return isOwn ? user : { id: String(user.id), claims: (user as User).claims ?? {} };
  } catch {
    // A malformed header is reported by the error below.
  }
  throw new HoldfastError('invalid_argument', `${userHeader} must be {"id":"..."} in base64url.`);
}

export const authenticationSchemesOf = ({ credentials = [] }: Api): string[] =>
  [credentials].flat().flatMap((each) => ('scheme' in each && each.scheme) || []);

export const isBasicScheme = (scheme: string | undefined): boolean => /^basic\b/i.test(scheme ?? '');

/** The response to an anonymous request for an operation that needs a user. */
export function unauthenticatedResponse(api: Api, { isOwn }: RequestAuthenticator): EndpointResponse {
  const message = isOwn
    ? 'The credentials are missing or not valid: sign in.'
    : 'Sign in, and send the token through the gateway.';

  // RFC 7617 requires the realm.
  const schemes = authenticationSchemesOf(api).map((each) =>
    isBasicScheme(each) ? `${each} realm="${api.name}"` : each,
  );
  const headers = schemes.length === 0 ? undefined : { 'www-authenticate': schemes.join(', ') };
  return { ...errorResponse(401, { code: 'unauthenticated', message }), headers };
}

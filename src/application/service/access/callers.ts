import type { IncomingHttpHeaders } from 'node:http';
import type { Host } from '../../../foundation/host/index.ts';
import { inProcessPeerOf } from '../../../foundation/local-sockets/index.ts';
import { areCallers, callerHeader, HoldfastError } from '../../../foundation/std/index.ts';
import { callerOf, clusterTls, operatorIdentity } from '../../../foundation/tls/index.ts';
import type { Variables } from '../settings/environment.ts';

/** Names of services. `'*'` stands for every service. The service itself and the operator need no entry. */
export type AllowedCallers = readonly string[];

/**
 * The other services that may use each part of a service. A list that is written always applies. The defaults
 * apply only when services authenticate each other with mTLS certificates (service identity).
 */
export interface Allowed {
  /** The services that may call on behalf of a user. The default is none. */
  readonly users?: AllowedCallers | undefined;
  /** The services whose transactions may run this service's actions. The default is none. */
  readonly actions?: AllowedCallers | undefined;
  /** The services that may read this service's events. The default is every service. */
  readonly events?: AllowedCallers | undefined;
  /** The services that may use the protocol of `acceptConnections`, as replicas do. The default is none. */
  readonly connections?: AllowedCallers | undefined;
}

export const everyService: AllowedCallers = ['*'];

type Request = Parameters<typeof callerOf>[0] & { readonly headers?: IncomingHttpHeaders };

/** @internal Throws `permission_denied` for a request of a service that is not listed. */
export type AllowedCallerGuard = (request: Request) => void;

/**
 * @internal `list` names the option for the error message. The caller is known from its certificate or its
 * in-process connection. Otherwise the name that it sends is trusted. Without a name it is the operator.
 */
export function callerCheck(
  { serviceName }: Pick<Host, 'serviceName'>,
  callers?: AllowedCallers,
  list = 'the callers of this endpoint',
): AllowedCallerGuard {
  const identity = clusterTls()?.identity;
  const names = new Set([operatorIdentity, ...(callers ?? [])]);
  if (names.has('*') && identity === undefined) return () => {};

  const check = (own: string | undefined, caller: string | undefined): void => {
    if (caller !== undefined && (caller === own || names.has(caller) || names.has('*'))) return;
    const text = `${own} refuses ${caller ?? 'a client without a certificate'}, which is not among ${list}.`;
    throw new HoldfastError('permission_denied', text);
  };

  const isWritten = callers !== undefined;
  return (request) => {
    const local = inProcessPeerOf(request.socket);
    if (local !== undefined && (local.hasIdentity || isWritten)) check(local.service, local.caller);
    else if (identity !== undefined) check(identity, callerOf(request));
    else if (isWritten) check(serviceName, String(request.headers?.[callerHeader] ?? operatorIdentity));
  };
}

/** The gateway's transaction coordinator is a thread of the gateway, so it has the gateway's name. */
const identityOf = (service: string): string => (service === 'gateway-coordinator' ? 'gateway' : service);

/** Returns the name by which lists know a service: that in the config, in a form that fits in a header. */
export const callerNameOf = (service: string, { HOLDFAST_SERVICE }: Variables = {}): string =>
  encodeURIComponent(identityOf(HOLDFAST_SERVICE || service).toWellFormed());

const mayActAs = (identity: string, service: string): boolean =>
  [service, identityOf(service), operatorIdentity].includes(identity);

/** @internal Throws `permission_denied` if a request claims to come from another service than it does. */
export function checkClaim(request: Request, service: string): void {
  const caller = callerOf(request);
  if (caller === undefined || mayActAs(caller, service)) return;
  throw new HoldfastError('permission_denied', `The certificate of ${caller} cannot act as ${service}.`);
}

/** Throws `invalid_argument` for malformed lists, and for a certificate that the registry would refuse. */
export function checkServiceIdentity(definition: {
  readonly name: string;
  readonly announce?: boolean | undefined;
  readonly allow?: Allowed | undefined;
}): void {
  const { name, announce, allow = {} } = definition;
  const parts = ['users', 'actions', 'events', 'connections'];
  for (const [part, callers = []] of Object.entries(allow)) {
    if (parts.includes(part) && areCallers(callers)) continue;
    const text = `allow.${part} of ${name} is not valid: list service names for ${parts.join(', ')}.`;
    throw new HoldfastError('invalid_argument', text);
  }
  const identity = clusterTls()?.identity;
  if (identity === undefined || announce === false || mayActAs(identity, name)) return;
  const text = `${name} has the certificate of ${identity}. Get its own: npx holdfast certs ${name}`;
  throw new HoldfastError('invalid_argument', text);
}

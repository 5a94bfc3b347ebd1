import type { X509Certificate } from 'node:crypto';
import { inProcessPeerOf } from '../local-sockets/index.ts';

/** The certificate identity of the CLI and the console, which may call every service. */
export const operatorIdentity = 'operator';

const suffix = '.service.holdfast.internal';

/** Returns the DNS name that identifies a service in its certificate. */
export const serviceIdentityDnsName = (service: string): string => service + suffix;

/** Returns the service that a certificate names, or undefined unless it names exactly one. */
export function serviceNameInCertificate({
  subjectAltName = '',
}: Pick<X509Certificate, 'subjectAltName'>): string | undefined {
  // Node quotes a name that has a comma, and escapes the comma.
  const hosts = subjectAltName
    .split(', ')
    .filter((each) => each.startsWith('DNS:') && each.endsWith(suffix));
  const name = hosts.length === 1 ? hosts[0]?.slice('DNS:'.length, -suffix.length) : undefined;
  return name !== undefined && /^[a-z0-9][a-z0-9-]*$/.test(name) ? name : undefined;
}

const exampleDnsName = serviceIdentityDnsName('orders');
export const missingServiceIdentityText = `it does not have exactly one DNS name such as ${exampleDnsName}`;

/**
 * The peer's identity is stored as a property of the socket, because HTTP/2 exposes its socket only through a
 * proxy.
 */
const peer = Symbol('identity of the peer');

type Identified = { [peer]?: string | undefined };

export function withPeerIdentity<Socket extends object>(socket: Socket, name: string | undefined): Socket {
  return Object.assign(socket, { [peer]: name });
}

/**
 * Returns the service that sent a request, from its mTLS certificate or, for an in-process call, from the
 * connection. Undefined if services do not authenticate each other (`serviceIdentity` is off), and for a
 * client of a public service.
 */
export function callerOf({ socket }: { readonly socket?: object | undefined }): string | undefined {
  const local = inProcessPeerOf(socket);
  return local?.hasIdentity ? local.caller : (socket as Identified | undefined)?.[peer];
}

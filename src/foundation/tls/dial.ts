import type { X509Certificate } from 'node:crypto';
import { connect, isIP, type Socket, type TcpNetConnectOpts } from 'node:net';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { dialInProcess, isInProcessHost } from '../local-sockets/index.ts';
import { nodeCrypto, nodeTls } from './builtin.ts';
import { type ClusterTlsSettings, clusterTls, clusterTlsServerName } from './cluster.ts';
import { describeCertificate, describeTlsVerificationFailure } from './describe.ts';
import { certificateExpiryErrorOf } from './files.ts';
import { missingServiceIdentityText, serviceNameInCertificate } from './identity.ts';

export interface DialTarget {
  readonly host: string;
  readonly port: number;
  /** A server outside the cluster, verified by its name against the system's CAs. */
  readonly isHttps?: boolean | undefined;
}

export type DialOptions = Pick<TcpNetConnectOpts, 'allowHalfOpen' | 'keepAlive' | 'noDelay' | 'onread'> &
  Pick<ConnectionOptions, 'ALPNProtocols'>;

/**
 * Connects to a peer: with mutual TLS if this process has certificates, otherwise with plain TCP, or in
 * memory to a service of this process. The socket emits `socketConnectEventName(socket)` once the peer is
 * verified; nothing written to it is sent before that.
 */
export function dial({ host, port, isHttps }: DialTarget, options: DialOptions = {}): Socket {
  if (isInProcessHost(host)) return dialInProcess({ host, port }, options);

  const cluster = isHttps ? undefined : clusterTls();
  if (cluster === undefined && !isHttps) return connect({ host, port, ...options });
  const identity = cluster ? asMember(cluster) : { servername: isIP(host) === 0 ? host : '' };
  const socket = nodeTls().connect({ host, port, ...options, ...identity, rejectUnauthorized: true });
  socket.setNoDelay(true).setKeepAlive(options.keepAlive === true);
  // The peer's certificate is saved for the error message, because Node discards it before it reports the
  // error.
  let presented: Buffer | undefined;
  socket.prependOnceListener('secure', () => {
    presented = socket.getPeerCertificate().raw;
  });
  socket.once('error', (error) => {
    if (!socket.authorizationError || presented === undefined) return;
    const certificate: X509Certificate = new (nodeCrypto().X509Certificate)(presented);
    const why = describeTlsVerificationFailure(socket.authorizationError, error.message);
    error.message = `its ${describeCertificate(certificate)} is refused: ${why}`;
  });
  // An expired certificate is reported here, because the peer would close the connection without saying why.
  const expiry =
    cluster && certificateExpiryErrorOf(cluster.files.current.certificate, cluster.files.paths.cert);
  return expiry ? socket.destroy(expiry) : socket;
}

function asMember({ files, name, identity }: ClusterTlsSettings): ConnectionOptions {
  return {
    secureContext: files.current.context,
    servername: clusterTlsServerName,
    // The host name is not checked, because the addresses of cluster members change.
    checkServerIdentity(_host, certificate) {
      if (
        identity !== undefined &&
        serviceNameInCertificate({ subjectAltName: certificate.subjectaltname }) === undefined
      )
        return new Error(missingServiceIdentityText);
      return name === undefined ? undefined : nodeTls().checkServerIdentity(name, certificate);
    },
  };
}

export function isEncrypted(socket: object): boolean {
  return (socket as TLSSocket).encrypted === true;
}

/** Whether the client used an `https://` address. A cluster member uses `http://` addresses even with TLS. */
export function isHttpsClient(socket: object): boolean {
  return isEncrypted(socket) && (socket as TLSSocket).servername !== clusterTlsServerName;
}

export function socketConnectEventName(socket: Socket): 'connect' | 'secureConnect' {
  return isEncrypted(socket) ? 'secureConnect' : 'connect';
}

/** Closes with a TCP reset where Node can send one, which it cannot on a TLS socket. */
export function resetSocket(socket: Socket): void {
  if (isEncrypted(socket)) socket.destroy();
  else socket.resetAndDestroy();
}

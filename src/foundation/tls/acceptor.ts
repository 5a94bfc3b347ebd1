import type { Socket } from 'node:net';
import type { Server, TLSSocket, TlsOptions } from 'node:tls';
import { unmappedAddress } from '../std/index.ts';
import { nodeCrypto, nodeTls } from './builtin.ts';
import { describeCertificate, describeTlsVerificationFailure } from './describe.ts';
import type { ReloadingCertificateFiles, TlsCredentials } from './files.ts';
import { missingServiceIdentityText, serviceNameInCertificate, withPeerIdentity } from './identity.ts';
import { limits } from './limits.ts';

export interface TlsAcceptorOptions {
  /** If the files include a CA, clients are asked for a certificate. */
  readonly files: ReloadingCertificateFiles;
  /** A DNS name that a client's certificate must have. */
  readonly name?: string | undefined;
  /**
   * Set when services authenticate each other with mTLS certificates. A client's certificate must then name
   * its service.
   */
  readonly identity?: string | undefined;
  readonly warn?: ((message: string) => void) | undefined;
}

/** `isMember` is true if the client presented a valid certificate. There is no socket after a failure. */
export type TlsHandshakeCallback = (socket: TLSSocket | undefined, isMember: boolean) => void;

/** Performs the server's side of TLS on accepted connections, and closes those with a bad certificate. */
export class TlsAcceptor {
  readonly #options: TlsAcceptorOptions;
  readonly #server: Server;
  readonly #pending = new Map<string, TlsHandshakeCallback>();
  #credentials: TlsCredentials;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: TlsAcceptorOptions) {
    this.#options = options;
    this.#credentials = options.files.current;
    this.#server = nodeTls().createServer({
      ...this.#contextOptions(),
      requestCert: options.files.paths.ca !== undefined,
      // The certificate is verified in `#onSecure` instead, where the error message can still identify it.
      rejectUnauthorized: false,
      handshakeTimeout: limits.handshakeTimeoutMs,
      // HTTP/2 serves gRPC only, so a client that offers both gets HTTP/1.1.
      ALPNProtocols: ['http/1.1', 'h2'],
    });
    this.#server.on('secureConnection', (socket) => this.#onSecure(socket));
    this.#server.on('tlsClientError', (_error, socket) => socket.destroy());
  }

  /** Calls `done` exactly once. Bytes already read must have been put back with `unshift`. */
  accept(socket: Socket, done: TlsHandshakeCallback): void {
    const { current } = this.#options.files;
    if (current !== this.#credentials) {
      this.#credentials = current;
      this.#server.setSecureContext(this.#contextOptions());
    }
    const id = idOf(socket);
    let isSettled = false;
    const settle: TlsHandshakeCallback = (secure, isMember) => {
      if (isSettled) return;
      isSettled = true;
      if (this.#pending.get(id) === settle) this.#pending.delete(id);
      done(secure, isMember);
    };
    this.#pending.set(id, settle);
    socket.once('close', () => settle(undefined, false));
    this.#server.emit('connection', socket);
  }

  /**
   * A cluster member's TLS session is never resumed, so that every connection has its certificate checked.
   */
  #contextOptions(): TlsOptions {
    const { pem } = this.#credentials;
    return pem.ca === undefined ? pem : { ...pem, secureOptions: nodeCrypto().constants.SSL_OP_NO_TICKET };
  }

  #onSecure(socket: TLSSocket): void {
    socket.on('error', () => socket.destroy());
    socket.disableRenegotiation();
    const done = this.#pending.get(idOf(socket));
    const certificate = socket.getPeerX509Certificate();
    const { name, identity, warn } = this.#options;
    const peer = identity && certificate && serviceNameInCertificate(certificate);
    let why: string | undefined;
    if (!socket.authorized) why = describeTlsVerificationFailure(socket.authorizationError);
    else if (name !== undefined && certificate?.checkHost(name) === undefined)
      why = `it is not for ${name}`;
    else if (identity !== undefined && peer === undefined) why = missingServiceIdentityText;
    if (done !== undefined && (certificate === undefined || why === undefined)) {
      done(withPeerIdentity(socket, peer), certificate !== undefined);
      return;
    }
    if (certificate !== undefined && why && performance.now() - this.#warnedAtMs > limits.warnEveryMs) {
      this.#warnedAtMs = performance.now();
      warn?.(
        `The ${describeCertificate(certificate)} of client ${socket.remoteAddress} is refused: ${why}.`,
      );
    }
    socket.destroy();
  }
}

/**
 * Returns an id that is the same for a TCP socket and the TLS socket on top of it, even if only one of them
 * reports IPv4 addresses in their plain form.
 */
function idOf({ localAddress = '', localPort, remoteAddress = '', remotePort }: Socket): string {
  return `${unmappedAddress(localAddress)} ${localPort} ${unmappedAddress(remoteAddress)} ${remotePort}`;
}

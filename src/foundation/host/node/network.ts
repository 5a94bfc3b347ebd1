import { createServer, type Server, Socket } from 'node:net';
import { isInProcessHost } from '../../local-sockets/index.ts';
import { unmappedAddress } from '../../std/index.ts';
import { clusterTls, dial, TlsAcceptor } from '../../tls/index.ts';
import type { Clock } from '../clock.ts';
import type { Disturbance, Faults } from '../faults.ts';
import type {
  Accept,
  Address,
  Connection,
  ConnectionHandlers,
  Listener,
  ListenOutcome,
  Network,
} from '../network.ts';
import { NodeConnection } from './connection.ts';
import { networkFailure } from './failure.ts';

/**
 * TCP over node:net, with mutual TLS if the process has certificates.
 * A fault's `peer` is a remote address, `host:port`, or `host` for all its ports; a
 * pause holds every connection.
 */
export class NodeNetwork implements Network {
  readonly #clock: Clock;
  readonly #faults: Faults;
  readonly #connections = new Set<NodeConnection>();

  constructor(clock: Clock, faults: Faults) {
    this.#clock = clock;
    this.#faults = faults;
    faults.onChange(() => {
      for (const connection of this.#connections) connection.review();
    });
  }

  listen(address: Address, accept: Accept, ready: (outcome: ListenOutcome) => void): void {
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    let settled = false;
    server.on('error', (error) => {
      // After listening has begun, an error only means that one connection could not be accepted.
      if (settled) return;
      settled = true;
      ready({ ok: false, failure: networkFailure(error, 'unreachable') });
    });
    server.on('listening', () => {
      settled = true;
      ready({ ok: true, listener: listenerOf(server) });
    });
    const cluster = clusterTls();
    const acceptor = cluster && new TlsAcceptor(cluster);
    server.on('connection', (socket) => {
      if (acceptor === undefined) this.adopt(socket, accept);
      acceptor?.accept(socket, (secure, isMember) => {
        if (secure !== undefined && isMember) this.adopt(secure, accept);
        else secure?.destroy();
      });
    });
    // Without a host, Node listens on `::`, or on 0.0.0.0 if the machine has no IPv6.
    server.listen({ host: address.host === '::' ? undefined : address.host, port: address.port });
  }

  /** Bytes already read from the socket can be put back with `unshift` before this call. */
  adopt(socket: Socket, accept: Accept): void {
    const remote = { host: unmappedAddress(socket.remoteAddress ?? ''), port: socket.remotePort ?? 0 };
    const connection = this.#connection(socket, remote, true);
    connection.attach(accept(connection));
  }

  connect(address: Address, handlers: ConnectionHandlers): Connection {
    // A TLS socket cannot postpone connecting, so an injected fault holds back its bytes and events instead.
    const isDialled = clusterTls() !== undefined || isInProcessHost(address.host);
    const socket = isDialled ? dial(address, { allowHalfOpen: true }) : new Socket({ allowHalfOpen: true });
    socket.setNoDelay(true);
    const connection = this.#connection(socket, address, false);
    connection.attach(handlers);
    if (!isDialled) connection.open();
    return connection;
  }

  #connection(socket: Socket, remote: Address, accepted: boolean): NodeConnection {
    const connection = new NodeConnection({
      socket,
      remote: { host: remote.host, port: remote.port },
      accepted,
      clock: this.#clock,
      disturbance: this.#disturbance,
      onClosed: (closed) => this.#connections.delete(closed),
    });
    this.#connections.add(connection);
    return connection;
  }

  readonly #disturbance = (peer: Address): Disturbance | undefined => {
    if (!this.#faults.any) return undefined;
    if (this.#faults.paused()) return { delayMs: 0, drop: true };
    return this.#faults.network(`${peer.host}:${peer.port}`) ?? this.#faults.network(peer.host);
  };
}

function listenerOf(server: Server): Listener {
  const bound = server.address();
  if (bound === null || typeof bound === 'string') throw new Error('A TCP server has an address.');
  return {
    address: { host: bound.address, port: bound.port },
    close(done) {
      server.close();
      // The server's own callback waits for open connections, but the port is free once the handle closes.
      if (done !== undefined) setImmediate(done);
    },
  };
}

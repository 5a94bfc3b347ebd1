import type { Socket } from 'node:net';

/**
 * The interface for network access: ordered, reliable byte streams that may break at any moment, as in TCP. A
 * break loses an unknown suffix of what was written. It does not support datagrams.
 */
export interface Network {
  /**
   * Listens on `address`; port 0 takes a free one. `accept` returns the handlers of each new connection.
   * `ready` is called once, later: with the listener, or with why it failed.
   */
  listen(address: Address, accept: Accept, ready: (outcome: ListenOutcome) => void): void;
  /** Starts to connect. `opened` or `closed` is called later, never before `connect` has returned. */
  connect(address: Address, handlers: ConnectionHandlers): Connection;
  /**
   * Takes over a socket that another server has accepted, as if it came through `listen`. The socket may be
   * half-closed. Only a host with real sockets has this method.
   */
  adopt?(socket: Socket, accept: Accept): void;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

export type Accept = (connection: Connection) => ConnectionHandlers;

export type ListenOutcome =
  | { readonly ok: true; readonly listener: Listener }
  | { readonly ok: false; readonly failure: NetworkFailure };

export interface Listener {
  /** The bound address, with the actual port if 0 was requested. */
  readonly address: Address;
  /**
   * Stops accepting connections; open ones stay. `done` is called asynchronously when the port is free again.
   */
  close(done?: () => void): void;
}

/**
 * The handlers are called in the order of the events, and never inside a call to the connection. `closed` is
 * called last, exactly once.
 */
export interface ConnectionHandlers {
  /**
   * The connection is established. Not called on the accepting side, where it is established from the start.
   */
  opened?(): void;
  /** Delivers bytes in the order in which they were written. The receiver owns the array. */
  received(bytes: Uint8Array): void;
  /** Called when the write queue has emptied after `write` returned false. Writing may continue. */
  drained?(): void;
  /**
   * Called when the peer will write no more, because it called `end` or its process is gone. The two cases
   * look the same, so a protocol needs its own end marker. This side may still write.
   */
  ended?(): void;
  /**
   * Called without a failure if both sides ended or this side destroyed the connection. After a failure, an
   * unknown part of the written data is lost.
   */
  closed(failure?: NetworkFailure): void;
}

export interface Connection {
  /**
   * @internal Set by the port that has accepted the connection, for a protocol in which the peer gives the
   * name of its service. Returns why that service is refused, if it is.
   */
  checkService?: ((service: string) => string | undefined) | undefined;
  readonly remote: Address;
  /**
   * Queues bytes, even before `opened`. All are accepted; false means that the queue is over its limit, so
   * wait for `drained`. The bytes must not change afterwards. After `end`, `destroy` or `closed` it accepts
   * nothing and returns false.
   */
  write(bytes: Uint8Array): boolean;
  /** Stops or resumes `received` and `ended`: backpressure towards the writer. */
  setReading(reading: boolean): void;
  /** Sends what is queued, then the end of the stream. Ending twice does nothing. */
  end(): void;
  /**
   * Drops the connection and what is queued, at once: only `closed` is still called. The other side's
   * stream breaks off with a reset, never with `ended`. Destroying twice does nothing.
   */
  destroy(): void;
}

export interface NetworkFailure {
  /** `refused`: nothing listens; `unreachable`: no route; `in-use`: the port is taken. */
  readonly kind: 'refused' | 'unreachable' | 'reset' | 'timeout' | 'in-use' | 'denied';
  readonly message: string;
}

import type { Socket } from 'node:net';
import type { Connection, ConnectionHandlers, Host } from '../../../foundation/host/index.ts';
import { assert, callerHeader, describeError, HoldfastError } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import { callerOf } from '../../../foundation/tls/index.ts';
import { type AllowedCallers, callerCheck } from '../access/callers.ts';

/** A custom protocol beside HTTP, which gets the connections that begin with `magic`. */
export interface CustomProtocol {
  readonly magic: Uint8Array;
  /** Whether `magic` only selects the protocol, and is removed from the stream. */
  readonly dropsMagic?: boolean;
  /** Takes over the connection, after its first bytes have been put back into the stream. */
  readonly take: (socket: Socket) => void;
}

export type IdentifiedConnectionAcceptor = (
  connection: Connection,
  caller: string | undefined,
) => ConnectionHandlers;

/** Also gets the socket, to read its addresses. */
export type SocketAcceptor = (
  ...args: [...Parameters<IdentifiedConnectionAcceptor>, socket: Socket]
) => ConnectionHandlers;

/**
 * Hands the connections of the listed services to `accept`, and closes the others. Without a certificate, a
 * peer is known only once it has given its name, which it does in the handshake of a link.
 */
export function customProtocol(options: {
  readonly magic: Uint8Array;
  readonly callers: AllowedCallers | undefined;
  readonly accept: SocketAcceptor;
  readonly host: Host;
  readonly log: Logger;
}): CustomProtocol {
  const { magic, callers, accept, host, log } = options;
  const { network } = host;
  assert(network.adopt !== undefined, 'the host has sockets');
  const checkCaller = callerCheck(host, callers, 'allow.connections');
  /** A refused peer keeps reconnecting, so each refusal is logged only once. */
  const refusals = new Set<string>();

  const refusalOf = (socket: Socket, service?: string): string | undefined => {
    try {
      checkCaller({ socket, headers: { [callerHeader]: service } });
      return undefined;
    } catch (error) {
      const refusal = describeError(error);
      if (!refusals.has(refusal)) log.warn({ error: refusal });
      refusals.add(refusal);
      return refusal;
    }
  };

  const take = (socket: Socket): void => {
    if (refusalOf(socket) !== undefined) {
      socket.destroy();
      return;
    }
    network.adopt?.(socket, (connection) => {
      connection.checkService = (service) => refusalOf(socket, service);
      return accept(connection, callerOf({ socket }), socket);
    });
  };
  return { magic, take };
}

/**
 * A custom protocol connects instances that find each other through a registry, so it cannot work without
 * one.
 */
export function customProtocolNoRegistryError(service: string): HoldfastError {
  const text =
    `${service} uses acceptConnections, as replicas and an InvalidationSource do, and its instances cannot ` +
    'reach each other under holdfast serve. Run it with holdfast up or holdfast run.';
  return new HoldfastError('failed_precondition', text);
}

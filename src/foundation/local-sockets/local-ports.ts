import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers';
import { describeError } from '../std/index.ts';
import { MemorySocket, type MemorySocketOptions } from './memory-socket.ts';

/**
 * The suffix of local host names. No DNS resolver knows it (RFC 6761, 6.4), so a client that bypasses `dial`
 * reaches nothing.
 */
const suffix = '.local.invalid';

/** The first local port number. It is above all the ports that `fetch` refuses to connect to. */
const firstPort = 20_000;

/** Takes the accepted end of a connection to `name`. It throws or rejects to refuse the connection. */
type Accept = (name: string, socket: MemorySocket) => void | Promise<void>;

export interface InProcessPort {
  readonly port: number;
  close(): void;
}

const acceptors = new Map<number, Accept>();

export const inProcessHostNameOf = (name: string): string => name + suffix;

export const isInProcessHost = (host: string): boolean => host.endsWith(suffix);

/**
 * Opens a port number on all in-process hosts. Each caller gets its own port number, so the port that is
 * dialled identifies the caller.
 */
export function openInProcessPort(accept: Accept): InProcessPort {
  let port = firstPort;
  while (acceptors.has(port)) port += 1;

  acceptors.set(port, accept);
  return { port, close: () => void acceptors.delete(port) };
}

/** Like `net.connect`, for a local host. */
export function dialInProcess(
  { host, port }: { readonly host: string; readonly port: number },
  options: MemorySocketOptions,
): Socket {
  const [dialling, accepted] = MemorySocket.pair(options);
  dialling.connecting = true;

  setImmediate(async () => {
    if (dialling.destroyed) return;
    try {
      const accept = acceptors.get(port);
      if (accept === undefined) throw new Error('its process has stopped serving');
      await accept(host.slice(0, -suffix.length), accepted);
    } catch (cause) {
      const refusal = new Error(`connect ECONNREFUSED: ${describeError(cause)}`);
      dialling.destroy(Object.assign(refusal, { code: 'ECONNREFUSED', syscall: 'connect' }));
      return;
    }

    dialling.connecting = false;
    if (!dialling.destroyed) dialling.emit('connect');
  });
  return dialling.asSocket;
}

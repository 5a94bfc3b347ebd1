import type { NetConnectOpts, Socket, TcpNetConnectOpts } from 'node:net';
import { clusterTls } from './cluster.ts';
import { type DialTarget, dial } from './dial.ts';

let isMember: ((peer: DialTarget) => boolean) | undefined;

/**
 * Makes every HTTP and WebSocket client in this process use mutual TLS for the peers that `select` accepts,
 * by replacing `net.connect`. It is only for the CLI and the console, which run a system's commands, load
 * generators and drills, since that code may use plain clients of any library. A later call replaces the
 * selection.
 */
export function useMutualTlsFor(select: (peer: DialTarget) => boolean): void {
  const isInstalled = isMember !== undefined;
  isMember = select;
  if (isInstalled) return;
  const net = process.getBuiltinModule('node:net');
  const plain = net.connect;
  const connect = (options: NetConnectOpts, ...rest: [(() => void)?]): Socket => {
    const { host = 'localhost', port } = options as TcpNetConnectOpts;
    const peer = { host, port: Number(port) };
    if (port === undefined || !isMember?.(peer) || !clusterTls()) return plain(options, ...rest);
    const socket = dial(peer);
    return rest[0] === undefined ? socket : socket.once('connect', rest[0]);
  };
  Object.assign(net, { connect, createConnection: connect });
  // The Agent is patched too, because some versions of node:http keep their own reference to the original
  // function.
  process.getBuiltinModule('node:http').Agent.prototype.createConnection = (options) =>
    connect({ ...options, path: options.socketPath } as NetConnectOpts);
}

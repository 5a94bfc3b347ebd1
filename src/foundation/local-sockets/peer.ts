/**
 * The identities at the two ends of an in-process connection. The process sets them itself, so they need no
 * authentication.
 */
export interface InProcessPeer {
  readonly caller: string;
  readonly service: string;
  /** The `host:port` that the caller dialled. */
  readonly authority: string;
  /**
   * Whether the config has `serviceIdentity`, so that services authenticate each other. An omitted list of
   * allowed callers then allows no caller.
   */
  readonly hasIdentity: boolean;
}

const peer = Symbol('local peer');

interface Marked {
  readonly [peer]?: InProcessPeer | undefined;
  /**
   * node:http2 wraps a socket that is not an operating-system socket, and keeps the original in this
   * property.
   */
  readonly stream?: Marked | undefined;
}

export function withInProcessPeer<Socket extends object>(
  socket: Socket,
  value: InProcessPeer | undefined,
): Socket {
  return value === undefined ? socket : Object.assign(socket, { [peer]: value });
}

/** Returns undefined for a connection from the network. */
export function inProcessPeerOf(socket: object | undefined): InProcessPeer | undefined {
  const marked = socket as Marked | undefined;
  return marked?.[peer] ?? marked?.stream?.[peer];
}

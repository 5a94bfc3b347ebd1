import { existsSync } from 'node:fs';
import net from 'node:net';
import tls from 'node:tls';
import { virtualizeDns } from './dns.ts';
import { SimulationEscapeError, throwSimulationEscape } from './escapes.ts';
import type { VirtualEndpoint, VirtualSocketAddress } from './network.ts';
import { readSymbolField } from './node-apis.ts';
import type { AnyFunction, MonkeyPatchSet } from './patch.ts';
import {
  captureAsyncContext,
  currentVirtualThread,
  runInVirtualThread,
  type VirtualProcess,
} from './process.ts';

// Sockets and servers stay Node's own objects. Only their libuv handle is replaced.

type Writes = readonly { readonly chunk: string | Uint8Array; readonly encoding: BufferEncoding }[];

interface NodeSocket extends Omit<net.Socket, 'connecting'> {
  connecting: boolean;
  _handle: object | null;
  _unrefTimer(): void;
  _writeGeneric(
    isMany: boolean,
    data: never,
    encoding: BufferEncoding,
    done: (error?: Error) => void,
  ): void;
}

interface NodeServer extends net.Server {
  _handle: object | null;
  _connections: number;
  readonly allowHalfOpen: boolean;
  readonly pauseOnConnect: boolean;
}

const loopback = '127.0.0.1';

export function patchSockets(patches: MonkeyPatchSet): void {
  patches.replace(
    net.Socket.prototype,
    'connect',
    (process) =>
      function (...args) {
        const [options, onConnect] = normalize(args);
        if (onConnect !== undefined) this.once('connect', onConnect);
        return connect(process, this, options);
      },
  );
  // A virtual socket has its own version of this method.
  patches.replace(
    net.Socket.prototype,
    '_writeGeneric',
    (process, write) =>
      function (...args) {
        if (Object.hasOwn(this, '_writeGeneric')) return write.apply(this, args);
        return throwSimulationEscape(
          process,
          'wrote to a real connection',
          'connect when the service starts',
        );
      },
  );
  // Nothing is encrypted, because the other side is a mock that speaks plain HTTP/1.1.
  patches.replace(tls, 'connect', (process) => (...args) => {
    const [given, onConnect] = normalize(args);
    const options = { ...given, ...args.findLast((arg) => typeof arg === 'object') };
    if (options.ALPNProtocols?.includes?.('h2') && !options.ALPNProtocols.includes('http/1.1'))
      throwSimulationEscape(
        process,
        'used HTTP/2 over TLS',
        'use HTTP/1.1, which the stand-ins in `externals` speak',
      );
    const socket = options.socket ?? connect(process, new net.Socket() as never, options);
    const secure = {
      encrypted: true,
      authorized: true,
      alpnProtocol: 'http/1.1',
      servername: options.servername,
    };
    if (onConnect !== undefined) socket.once('secureConnect', onConnect);
    if (!socket.connecting) setImmediate(() => socket.emit('secureConnect'));
    return Object.assign(socket, secure).once('connect', () => socket.emit('secureConnect'));
  });
  patches.replace(
    net.Server.prototype,
    'listen',
    (process) =>
      function (...args) {
        const [options, onListening] = normalize(args);
        if (onListening !== undefined) this.once('listening', onListening);
        if (options.path !== undefined)
          throwSimulationEscape(process, 'listened on a Unix socket', 'listen on a port');
        return listen(process, this, { host: options.host ?? loopback, port: Number(options.port ?? 0) });
      },
  );
  virtualizeDns(patches);
}

interface Target {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string;
}

function normalize(args: unknown[]): [Target, AnyFunction | undefined] {
  const [options, callback] = Array.isArray(args[0]) ? args[0] : Reflect.get(net, '_normalizeArgs')(args);
  return [options, callback ?? undefined];
}

/** Ends the run unless the address belongs to a simulated process, a mock or a refusing host. */
export function assertSimulatedAddress(process: VirtualProcess, address: VirtualSocketAddress): void {
  const { network } = process.universe;
  if (network.knows(network.seenFrom(process, address))) return;

  const onRefused = network.refusingHosts.get(address.host.toLowerCase());
  if (onRefused !== undefined) {
    onRefused();
    return;
  }

  const what = `connected to ${address.host}:${address.port}`;
  const instead = 'give that origin a stand-in in `externals`';
  if (network.onRefusal === undefined || process.options.machine === undefined)
    throwSimulationEscape(process, what, instead);
  network.onRefusal(
    address.host,
    `${new SimulationEscapeError(what, instead).message} The connection was refused.`,
  );
}

function connect(process: VirtualProcess, socket: NodeSocket, { host, port, path }: Target): NodeSocket {
  const { network } = process.universe;
  const address = network.seenFrom(process, { host: path || host || 'localhost', port: Number(port ?? 0) });
  const interceptor = network.knows(address) ? undefined : network.intercept(process, address);
  if (interceptor === undefined && !path) assertSimulatedAddress(process, address);
  if (interceptor === undefined && path && existsSync(path))
    throwSimulationEscape(
      process,
      `connected to the Unix socket ${path}`,
      'use TCP, with a stand-in in `externals`',
    );

  const inContext = captureAsyncContext();
  const bind = virtualize(process, socket);
  socket.connecting = true;
  socket._unrefTimer();
  network.connect(process, address, interceptor, (endpoint) =>
    inContext(() => {
      if (socket.destroyed) return endpoint?.close();
      if (endpoint === undefined)
        return void socket.destroy(systemError('connect', path ? 'ENOENT' : 'ECONNREFUSED', address));
      bind(endpoint);
      socket.connecting = false;
      socket._unrefTimer();
      socket.emit('connect');
      socket.emit('ready');
      if (!socket.isPaused()) socket.read(0);
    }),
  );
  return socket;
}

function listen(process: VirtualProcess, server: NodeServer, wanted: VirtualSocketAddress): NodeServer {
  const { network, cleanUps } = process.universe;
  const { machine } = process.options;
  const address = {
    host: machine === undefined ? wanted.host : process.name,
    port: wanted.port || network.freePort(),
  };
  const inContext = captureAsyncContext();
  const accept = (endpoint: VirtualEndpoint): void => {
    if (server._connections >= (server.maxConnections ?? Number.POSITIVE_INFINITY)) {
      endpoint.close();
      return;
    }
    const socket = new net.Socket({ allowHalfOpen: server.allowHalfOpen });
    virtualize(process, socket as never)(endpoint);
    if (server.pauseOnConnect) socket.pause();
    else socket.read(0);
    server._connections += 1;
    server.emit('connection', Object.assign(socket, { server, _server: server }));
  };
  const close = network.listen(address, { process, accept: (endpoint) => inContext(accept, endpoint) });
  if (close === undefined) {
    queueMicrotask(() => server.emit('error', systemError('listen', 'EADDRINUSE', address)));
    return server;
  }
  server._handle = { close, getsockname: nameOf(() => address.port), ref() {}, unref() {} };
  cleanUps.push(close);
  machine?.onListen(address.port);
  globalThis.process.nextTick(() => server.emit('listening'));
  return server;
}

const nameOf =
  (port: () => number | undefined) =>
  (name: object): number => {
    Object.assign(name, { address: loopback, family: 'IPv4', port: port() });
    return 0;
  };

const succeed = (): number => 0;

/** Gives the socket a handle, and returns the function that connects the handle to an endpoint. */
function virtualize(process: VirtualProcess, socket: NodeSocket): (endpoint: VirtualEndpoint) => void {
  const thread = currentVirtualThread();
  let endpoint: VirtualEndpoint | undefined;
  const handle = {
    reading: false,
    bytesRead: 0,
    bytesWritten: 0,
    getsockname: nameOf(() => endpoint?.port),
    getpeername: nameOf(() => endpoint?.peer.port),
    readStart: () => endpoint?.resume() ?? 0,
    readStop: () => endpoint?.pause() ?? 0,
    // The return value 1 tells Node that the shutdown has already completed.
    shutdown: () => endpoint?.end() ?? 1,
    close(done?: () => void) {
      endpoint?.close();
      if (done !== undefined) setImmediate(done);
    },
    ...{ getAsyncId: succeed, setNoDelay: succeed, setKeepAlive: succeed, ref: succeed, unref: succeed },
  };
  socket._handle = handle;
  const { _writeGeneric: writeWhenOpen } = socket;
  socket._writeGeneric = (isMany, data, encoding, done) => {
    if (socket.connecting || socket._handle === null)
      return writeWhenOpen.call(socket, isMany, data, encoding, done);
    socket._unrefTimer();
    const writes: Writes = isMany ? data : [{ chunk: data, encoding }];
    // The caller may reuse its buffer once the write is done, so this copies.
    const bytes = Buffer.concat(
      writes.map((each) =>
        typeof each.chunk === 'string' ? Buffer.from(each.chunk, each.encoding) : each.chunk,
      ),
    );
    handle.bytesWritten += bytes.length;
    if (endpoint?.isClient) endpoint.site = process.findSite() ?? endpoint.site;
    endpoint?.write(bytes, done);
  };
  socket.resetAndDestroy = () => {
    endpoint?.close('reset');
    return socket.destroy() as never;
  };
  // Sockets are cleaned up after the run, because an open one keeps its HTTP parser, and with it the whole
  // simulated process, in memory.
  process.universe.cleanUps.push(() => {
    if (socket.destroyed) return;
    runInVirtualThread(thread, () => socket.on('error', () => {}).destroy());
  });
  return (given) => {
    const inContext = captureAsyncContext();
    const push = readerOf(socket);
    endpoint = given;
    given.attach({
      data(bytes) {
        handle.bytesRead += bytes.length;
        socket._unrefTimer();
        if (thread?.isAlive === false || inContext(push, bytes)) return true;
        handle.reading = false;
        return false;
      },
      end: () =>
        inContext(() => {
          socket.push(null);
          socket.read(0);
        }),
      reset: () => inContext(() => void socket.destroy(systemError('read', 'ECONNRESET'))),
    });
  };
}

/**
 * Returns the function that delivers incoming bytes to the socket: into its stream, or through the buffers of
 * its `onread` option.
 */
function readerOf(socket: NodeSocket): (bytes: Buffer) => boolean {
  const onRead = readSymbolField<AnyFunction | null>(socket, 'kBufferCb');
  if (!onRead) return (bytes) => socket.push(bytes);

  const nextBuffer = (): Uint8Array =>
    readSymbolField<AnyFunction | null>(socket, 'kBufferGen')?.() ?? readSymbolField(socket, 'kBuffer');
  let buffer = nextBuffer();
  return (bytes) => {
    let wantsMore = true;
    for (let offset = 0; offset < bytes.length && !socket.destroyed; buffer = nextBuffer()) {
      const length = bytes.copy(buffer, 0, offset);
      offset += length;
      wantsMore = onRead.call(socket, length, buffer) !== false;
    }
    return wantsMore;
  };
}

function systemError(syscall: string, code: string, at?: VirtualSocketAddress): Error {
  const where = at === undefined ? '' : ` ${at.host}${at.port === 0 ? '' : `:${at.port}`}`;
  return Object.assign(
    new Error(`${syscall} ${code}${where}`),
    { code, syscall },
    at && { address: at.host, port: at.port },
  );
}

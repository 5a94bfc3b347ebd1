import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { HoldfastError } from 'holdfast';
import type { Timer } from 'holdfast/host';
import type { ServiceContext } from 'holdfast/service';
import { WebSocket, WebSocketServer } from 'ws';
import { type AdmittedChatMember, admitChatMember, type ChatAdmissionDependencies } from './admission.ts';
import { limits } from './limits.ts';
import type { ChatSocketConnection } from './member.ts';
import { errorFrame, webSocketCloseCodes } from './wire.ts';

export interface ChatSocketServerOptions extends ChatAdmissionDependencies {
  readonly join: (connection: ChatSocketConnection, admitted: AdmittedChatMember) => void;
}

const serverOptions = {
  noServer: true,
  maxPayload: limits.frameReadMax,
  maxFragments: limits.framePiecesMax,
  maxBufferedChunks: limits.framePiecesMax,
  perMessageDeflate: false,
  closeTimeout: limits.closeTimeoutMs,
};

/** Manages the WebSockets of an instance, from the upgrade request until they close. */
export class ChatSocketServer {
  readonly #options: ChatSocketServerOptions;
  readonly #context: Pick<ServiceContext, 'host' | 'log' | 'meter'>;
  readonly #server = new WebSocketServer(serverOptions);
  /** Sockets that have not responded to the last ping. */
  readonly #silent = new Set<WebSocket>();
  #timer: Timer | undefined;
  #isDraining = false;

  constructor(options: ChatSocketServerOptions, context: Pick<ServiceContext, 'host' | 'log' | 'meter'>) {
    this.#options = options;
    this.#context = context;
    const name = 'holdfast.websocket.connections';
    const info = { name, unit: '{connection}', description: 'WebSockets that are open.' };
    context.meter.gauge(info, [], (report) => report(this.#server.clients.size));
    context.host.messages?.track('sockets', () => this.#server.clients.size);
    this.#pingPeriodically();
  }

  readonly accept = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
    const [path = '', query = ''] = (request.url ?? '').split('?', 2);
    const identifier = /^\/chat\/([^/]+)$/.exec(path)?.[1];
    if (identifier === undefined) {
      refuse(socket, '404 Not Found', 'There is no WebSocket here: a chat is at /chat/<identifier>.');
      return;
    }
    if (this.#isDraining || this.#server.clients.size >= limits.socketsMax) {
      refuse(socket, '503 Service Unavailable', 'There is no capacity for more: try again in a moment.');
      return;
    }
    this.#server.handleUpgrade(request, socket, head, (opened) => {
      void this.#open({ socket: opened, stream: socket }, () =>
        admitChatMember(this.#options, identifier, new URLSearchParams(query), request),
      );
    });
  };

  /** Closes the sockets with a request to reconnect, which takes clients to another instance. */
  drain(): void {
    this.#isDraining = true;
    for (const socket of this.#server.clients)
      socket.close(webSocketCloseCodes.restarting, 'Come back in a moment.');
  }

  /** Resolves when all sockets have closed. The ws library terminates sockets that take too long. */
  async close(): Promise<void> {
    this.#timer?.cancel();
    this.drain();
    const closed = (socket: WebSocket) => new Promise((resolve) => socket.once('close', resolve));
    await Promise.all([...this.#server.clients].map(closed));
  }

  async #open(
    connection: ChatSocketConnection,
    authorize: () => Promise<AdmittedChatMember>,
  ): Promise<void> {
    const { socket } = connection;
    // ws closes the connection on a protocol error.
    socket.on('error', () => {});
    socket.on('pong', () => this.#silent.delete(socket));
    socket.on('close', () => this.#silent.delete(socket));
    // Frames that arrive before authentication stay in the socket.
    socket.pause();
    try {
      const admitted = await authorize();
      if (socket.readyState === WebSocket.OPEN) this.#options.join(connection, admitted);
    } catch (error) {
      this.#reject(socket, error);
    }
    socket.resume();
  }

  #reject(socket: WebSocket, error: unknown): void {
    const isOurs = error instanceof HoldfastError;
    const isTheirs = isOurs && error.httpStatus < 500;
    if (!isTheirs) this.#context.log.error({ status: 'no client could be let in', error });
    socket.send(errorFrame(isOurs ? error.message : 'The service failed to respond.'));
    socket.close(isTheirs ? webSocketCloseCodes.refused : webSocketCloseCodes.tryLater);
  }

  /** Pings detect connections that died silently. */
  #pingPeriodically(): void {
    this.#timer = this.#context.host.clock.setTimer(limits.pingMs, () => {
      for (const socket of this.#silent) socket.terminate();
      for (const socket of this.#server.clients) {
        if (socket.readyState !== WebSocket.OPEN) continue;
        this.#silent.add(socket);
        socket.ping();
      }
      this.#pingPeriodically();
    });
  }
}

function refuse(socket: Duplex, status: string, detail: string): void {
  const body = JSON.stringify({ detail });
  const fields = `connection: close\r\ncontent-type: application/json\r\ncontent-length: ${body.length}`;
  socket.on('error', () => {});
  socket.end(`HTTP/1.1 ${status}\r\n${fields}\r\n\r\n${body}`);
}

import type { Socket } from 'node:net';
import { writeBatched } from '../../../application/service/index.ts';
import { ignore } from '../../../foundation/std/index.ts';
import {
  type HttpParseProblem,
  HttpRequestHeadReader,
  limits as http1Limits,
  httpHeadIncomplete,
  httpHeadInvalid,
} from '../../../network/http1/index.ts';
import { HttpBodyEndDetector } from './body-end.ts';
import { gatewayHeaderNameTable } from './headers.ts';
import { type GatewayGeneratedResponse, serializeResponse } from './own-response.ts';
import { SlowClientDetector } from './pace.ts';
import { ResponseWriter } from './response-writer.ts';
import type { UpgradeTunnel } from './tunnel.ts';

/** Receives the events of a client while its request is being forwarded. */
export interface ClientConnectionListener {
  /** A part of the response has been sent to the client. */
  readonly hasBegun: boolean;
  /** The response has begun, and is an event stream. */
  readonly isEventStream: boolean;
  /** Takes a part of the request body. Returns false for backpressure. */
  takeBody(bytes: Buffer): boolean;
  clientDrained(): void;
  clientGone(): void;
}

/** The owner of the client connections. */
export interface ClientConnectionOwner {
  /** Whether every response ends its connection. */
  readonly closesConnections: boolean;
  /** The idle timeout between requests. */
  readonly idleSecondsMax: number;
  /** Handles a request whose head is complete. It must call `respond`, `forward` or `toApp`. */
  handle(client: ClientConnection): void;
  /** Returns the gateway's error response for a request that cannot be parsed. */
  refusal(problem: HttpParseProblem): GatewayGeneratedResponse;
  toApp(socket: Socket, bytes: Buffer): void;
  closeGently(socket: Socket): void;
  closed(client: ClientConnection): void;
}

/**
 * One client connection. Requests are read and served in sequence. Pipelined requests stay in the kernel's
 * buffers until the current response is sent.
 */
export class ClientConnection {
  readonly socket: Socket;
  readonly reader: HttpRequestHeadReader = new HttpRequestHeadReader(gatewayHeaderNameTable, http1Limits);
  readonly writer: ResponseWriter = new ResponseWriter(this);
  readonly address: string;
  readonly #owner: ClientConnectionOwner;
  readonly #bodyEnd = new HttpBodyEndDetector();
  #forwarding: ClientConnectionListener | undefined;
  /** The tunnel, once the connection has been upgraded. */
  tunnel: UpgradeTunnel | undefined;
  /** A request is being served. */
  #isBusy = false;
  #isReadingRequests = false;
  /** The current response is the last of the connection. */
  #isLast = false;
  #isClosing = false;
  /** Bytes received after the current head or request. */
  #rest: Buffer | undefined;
  #bodyBytes = 0;
  bodyBytesMax = 0;
  readonly #pace = new SlowClientDetector();

  constructor(owner: ClientConnectionOwner, socket: Socket) {
    this.#owner = owner;
    this.socket = socket;
    this.address = socket.remoteAddress ?? '';
    socket.on('data', this.#onData);
    socket.on('drain', this.#onDrain);
    socket.on('end', this.#onEnd);
    // Errors need no handling here, because a `close` event follows each one.
    socket.on('error', ignore);
    socket.on('close', this.#onClose);
  }

  /** Whether the body of the current request has been fully received. */
  get hasWholeRequest(): boolean {
    return this.#bodyEnd.hasCome;
  }

  get isClosed(): boolean {
    return this.#isClosing;
  }

  get isBusy(): boolean {
    return this.#isBusy;
  }

  /** Whether the connection carries an event stream or a tunnel, which may never end. */
  get isStreaming(): boolean {
    return this.tunnel !== undefined || this.#forwarding?.isEventStream === true;
  }

  /** Starts with the first bytes, which the listener has already read. */
  begin(bytes: Buffer): void {
    // Always keep reading from the socket, so that a disconnect is noticed.
    this.socket.resume();
    this.#take(bytes);
  }

  /** Sends the gateway's own response to the current request. */
  respond(response: GatewayGeneratedResponse): void {
    this.#discardReceivedBody();
    // If the body is left unread, no later request on this connection can be parsed.
    const isLast = this.#decidesToClose() || !this.#bodyEnd.hasCome;
    this.#isLast = isLast;
    writeBatched(this.socket, serializeResponse(response, this.reader.method, isLast), 'utf8');
    if (Buffer.isBuffer(response.body) && this.reader.method !== 'HEAD') this.socket.write(response.body);
    this.responded();
  }

  /** Responds and closes, because further input on this connection would be ambiguous. */
  refuse(response: GatewayGeneratedResponse): void {
    this.#isBusy = true;
    this.socket.write(serializeResponse(response, '', true));
    this.close();
  }

  forward(forwarding: ClientConnectionListener): void {
    this.#forwarding = forwarding;
    const rest = this.#rest;
    if (this.#bodyEnd.hasCome || rest === undefined) return;
    this.#rest = undefined;
    this.#takeBody(rest);
  }

  /** Hands this request and the rest of the connection over to the Fastify app. */
  toApp(): void {
    const { socket } = this;
    socket.off('data', this.#onData);
    socket.off('drain', this.#onDrain);
    socket.off('end', this.#onEnd);
    socket.off('error', ignore);
    socket.off('close', this.#onClose);
    this.#isClosing = true;
    this.#owner.closed(this);
    const head = Buffer.from(this.reader.head.text, 'latin1');
    this.#owner.toApp(socket, this.#rest === undefined ? head : Buffer.concat([head, this.#rest]));
  }

  /** Returns the Connection header. `hasEnd`: the response is delimited without closing the connection. */
  connectionLine(hasEnd: boolean): string {
    this.#isLast = this.#decidesToClose() || !hasEnd || !this.#bodyEnd.hasCome;
    if (this.#isLast) return 'connection: close\r\n';
    return this.reader.isHttp10 ? 'connection: keep-alive\r\n' : '';
  }

  /** Resumes reading the request body. */
  wantsBody(): void {
    if (!this.#isClosing && !this.#bodyEnd.hasCome) this.socket.resume();
  }

  /**
   * Turns the connection into a tunnel. `bytes` are what the instance has already sent in the new protocol.
   */
  becomes(tunnel: UpgradeTunnel, bytes: Buffer): void {
    this.tunnel = tunnel;
    this.#forwarding = undefined;
    this.socket.off('data', this.#onData);
    this.socket.off('drain', this.#onDrain);
    this.socket.off('end', this.#onEnd);
    tunnel.begin(this.#rest, bytes);
    this.#rest = undefined;
  }

  /** Called when the last byte of a response is written. */
  responded(): void {
    this.#forwarding = undefined;
    if (this.#isLast && this.#bodyEnd.hasCome && this.socket.writableLength > 0) {
      // Start closing only after the output is flushed, because closing has a short timeout and a slow client
      // needs the usual time to read.
      this.socket.write('', () => this.close());
      return;
    }
    this.#isBusy = false;
    if (this.#isLast) {
      this.close();
      return;
    }
    this.reader.reset();
    this.#readRequests();
  }

  cutOff(): void {
    this.#forwarding = undefined;
    this.destroy();
  }

  destroy(): void {
    if (this.tunnel === undefined) this.socket.destroy();
    else this.tunnel.destroy();
  }

  /** Closes after the last response has reached the client. */
  close(): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.#isBusy = false;
    this.#owner.closeGently(this.socket);
  }

  /** Checks the connection's timeouts. It is called once per second. */
  check(): void {
    if (this.tunnel !== undefined || this.#isClosing) return;
    const pace = this.#pace;
    const isSendingHead = !this.#isBusy && this.reader.head.hasBegun;
    pace.look(this.socket, isSendingHead);
    if (this.#isBusy) {
      if (pace.isSlow && this.#isWaitingForClient()) this.destroy();
    } else if (pace.isHeadLate) {
      this.#refuse({ status: 408, message: 'The request did not arrive in time.' });
    } else if (pace.isIdleFor(this.#owner.idleSecondsMax) && !isSendingHead) {
      this.close();
    }
  }

  #isWaitingForClient(): boolean {
    return this.socket.writableLength > 0 || (!this.#bodyEnd.hasCome && !this.socket.isPaused());
  }

  readonly #onData = (bytes: Buffer): void => {
    // Ignore further input. The client was sent `Connection: close`, so it may resend this request on another
    // connection.
    if (this.#isClosing) return;
    if (this.#isBusy || this.#rest !== undefined) this.#takeBody(bytes);
    else this.#take(bytes);
  };

  /**
   * Reads further requests while the client keeps reading responses. It loops rather than recurses, because
   * thousands of pipelined requests may get an immediate response.
   */
  #readRequests(): void {
    if (this.#isReadingRequests) return;
    this.#isReadingRequests = true;
    while (this.#isFree && this.#rest !== undefined) {
      const rest = this.#rest;
      this.#rest = undefined;
      this.#take(rest);
    }
    this.#isReadingRequests = false;
    if (this.#isBusy || this.#isClosing) return;
    if (this.#isFree) this.socket.resume();
    else this.socket.pause();
  }

  get #isFree(): boolean {
    return !this.#isBusy && !this.#isClosing && !this.socket.writableNeedDrain;
  }

  #take(bytes: Buffer): void {
    const { reader } = this;
    const end = reader.take(bytes, 0);
    if (end === httpHeadIncomplete) return;
    if (end === httpHeadInvalid) {
      this.#refuse(reader.problem as HttpParseProblem);
      return;
    }
    this.#isBusy = true;
    this.#pace.headCame();
    this.#bodyBytes = 0;
    this.#bodyEnd.begin(reader.bodyLength);
    this.#rest = end < bytes.length ? bytes.subarray(end) : undefined;
    this.#owner.handle(this);
  }

  #takeBody(bytes: Buffer): void {
    if (this.#bodyEnd.hasCome || this.#forwarding === undefined) {
      // These bytes belong to a pipelined request. It waits, and further input stays in the kernel's buffers.
      this.#rest = this.#rest === undefined ? bytes : Buffer.concat([this.#rest, bytes]);
      this.socket.pause();
      return;
    }
    const end = this.#bodyEnd.take(bytes, 0);
    if (end === httpHeadInvalid) {
      this.#refuseBody(this.#bodyEnd.problem as HttpParseProblem);
      return;
    }
    const isWhole = end !== httpHeadIncomplete;
    if (isWhole && end < bytes.length) this.#rest = bytes.subarray(end);
    const part = isWhole && end < bytes.length ? bytes.subarray(0, end) : bytes;
    this.#bodyBytes += part.length;
    if (this.#bodyBytes > this.bodyBytesMax) {
      this.#refuseBody(bodyTooLarge(this.bodyBytesMax));
      return;
    }
    if (!this.#forwarding.takeBody(part)) this.socket.pause();
  }

  /** Keeps the connection of a refused request usable, so that an overload causes no reconnections. */
  #discardReceivedBody(): void {
    const rest = this.#rest;
    if (this.#bodyEnd.hasCome || rest === undefined) return;

    const end = this.#bodyEnd.take(rest, 0);
    const isFollowedByRequest = this.#bodyEnd.hasCome && end < rest.length;
    this.#rest = isFollowedByRequest ? rest.subarray(end) : undefined;
  }

  /** Handles a malformed body in a request that is already being forwarded. */
  #refuseBody(problem: HttpParseProblem): void {
    const forwarding = this.#forwarding;
    this.#forwarding = undefined;
    forwarding?.clientGone();
    if (forwarding?.hasBegun === true) this.destroy();
    else this.#refuse(problem);
  }

  #refuse(problem: HttpParseProblem): void {
    this.refuse(this.#owner.refusal(problem));
  }

  #decidesToClose(): boolean {
    return this.#owner.closesConnections || !this.reader.isKeptAlive;
  }

  readonly #onDrain = (): void => {
    if (this.#isBusy) this.#forwarding?.clientDrained();
    else this.#readRequests();
  };

  /** A client that closes while it awaits a response is treated as gone. */
  readonly #onEnd = (): void => {
    if (this.#isClosing) return;
    // A response of this turn is still corked. With TLS, a request and the end can arrive in one turn.
    while (this.socket.writableCorked > 0) this.socket.uncork();
    this.socket.destroy();
  };

  readonly #onClose = (): void => {
    const forwarding = this.#forwarding;
    this.#forwarding = undefined;
    this.#isClosing = true;
    forwarding?.clientGone();
    this.#owner.closed(this);
  };
}

export function bodyTooLarge(bytesMax: number): HttpParseProblem {
  return { status: 413, message: `The body is too large: it may have ${bytesMax} bytes.` };
}

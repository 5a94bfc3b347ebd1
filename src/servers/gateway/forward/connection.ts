import type { Socket } from 'node:net';
import { authorityOf } from '../../../foundation/std/index.ts';
import { dial, socketConnectEventName } from '../../../foundation/tls/index.ts';
import type { Instance } from '../../../network/calls/index.ts';
import {
  HttpResponseHeadReader,
  limits as http1Limits,
  httpHeadIncomplete,
  httpHeadInvalid,
  untilCloseBodyLengthSentinel,
} from '../../../network/http1/index.ts';
import { limits } from '../limits.ts';
import { HttpBodyEndDetector } from './body-end.ts';
import { gatewayHeaderNameTable } from './headers.ts';

/** The source of an upstream response: an HTTP connection, or one stream of a multiplexed link. */
export interface UpstreamResponseSource {
  readonly socket: { pause(): void; resume(): void };
  /** The instance's `host:port`. */
  readonly authority: string;
  readonly reader: HttpResponseHeadReader;
  readonly bodyEnd: HttpBodyEndDetector;
  /** The number of responses that this connection has carried. */
  readonly served: number;
  /** A byte of the current response has arrived. */
  readonly hasResponseBegun: boolean;
  destroy(): void;
}

/** The sender of a request, which receives the response events. */
export interface ResponseListener {
  readonly method: string;
  /**
   * The response head has arrived. `bytes` from `from` to `to` are body, which may be complete. Returns true
   * if the buffer may be reused for the next read.
   */
  responded(source: UpstreamResponseSource, bytes: Buffer, from: number, to: number): boolean;
  /** Called with each part of the body. Returns true if the buffer may be reused. */
  body(source: UpstreamResponseSource, bytes: Buffer): boolean;
  /** Called when the body has ended and the source has been released. */
  ended(source: UpstreamResponseSource): void;
  /** Called when the source has failed and is closed. */
  broken(source: UpstreamResponseSource, cause: Error): void;
}

export interface ConnectionListener extends ResponseListener {
  /** Whether the response may switch to another protocol. */
  readonly mayUpgrade: boolean;
  /** Called when the connection is writable, which is immediate for a reused one. */
  connected(connection: InstanceConnection): void;
  /** An interim response (1xx), such as 100 Continue. */
  informed(connection: InstanceConnection): void;
  /** Called when the server has switched protocols. The listener owns the connection from then on. */
  switched(connection: InstanceConnection, bytes: Buffer): void;
  drained(): void;
}

/**
 * One connection to an instance, for one request at a time. Any anomaly closes it: unsolicited bytes, a
 * response before its request, or ambiguous framing. Invariant: it is idle in its pool and being read, or
 * serves a request, or is closed.
 */
export class InstanceConnection implements UpstreamResponseSource {
  readonly socket: Socket;
  readonly authority: string;
  readonly reader: HttpResponseHeadReader = new HttpResponseHeadReader(gatewayHeaderNameTable, http1Limits);
  readonly bodyEnd: HttpBodyEndDetector = new HttpBodyEndDetector();
  served = 0;
  hasResponseBegun = false;
  /** Whether the current request has been fully written. */
  hasWholeRequest = false;
  #interimResponses = 0;
  idleSinceMs = 0;
  isConnected = false;
  user: ConnectionListener | undefined;
  readonly #released: (connection: InstanceConnection, isUsable: boolean) => void;
  /** The read buffer, which is reused unless a pending write still needs it. */
  #buffer = noBytes;
  #isBufferFree = false;
  #isSwitched = false;
  #isInBody = false;
  #error: Error | undefined;

  constructor(instance: Instance, released: (connection: InstanceConnection, isUsable: boolean) => void) {
    this.#released = released;
    this.authority = instance.isHttps ? authorityOf(instance).replace(/:443$/, '') : authorityOf(instance);
    const onread = { buffer: () => this.#nextBuffer(), callback: (length: number) => this.#read(length) };
    this.socket = dial(instance, { noDelay: true, keepAlive: true, allowHalfOpen: true, onread });
    this.socket.on(socketConnectEventName(this.socket), () => {
      this.isConnected = true;
      this.user?.connected(this);
    });
    this.socket.on('drain', () => this.user?.drained());
    this.socket.on('error', (error) => {
      this.#error = error;
    });
    this.socket.on('end', () => this.#ended());
    this.socket.on('close', () => this.#closed());
    // Keep the socket reading, because a paused socket would not report that the peer has closed it.
    this.socket.resume();
  }

  /** Passes the next response to this listener. */
  begin(user: ConnectionListener): void {
    this.user = user;
    this.hasResponseBegun = false;
    this.hasWholeRequest = false;
    this.#interimResponses = 0;
    this.reader.reset();
    if (this.isConnected) user.connected(this);
  }

  destroy(): void {
    this.user = undefined;
    this.socket.destroy();
  }

  #nextBuffer(): Buffer {
    if (!this.#isBufferFree) this.#buffer = Buffer.allocUnsafeSlow(limits.readBytes);
    this.#isBufferFree = true;
    return this.#buffer;
  }

  /** Returns false to pause reading. */
  #read(length: number): boolean {
    const bytes = this.#buffer.subarray(0, length);
    // After an upgrade, the new owner reads the socket as an ordinary stream.
    if (this.#isSwitched) return this.socket.push(Buffer.from(bytes));
    this.#take(bytes);
    return true;
  }

  #take(bytes: Buffer): void {
    if (this.user === undefined) {
      // Unsolicited bytes must not become the next request's response, so the connection is not reused.
      this.#released(this, false);
      return;
    }
    this.hasResponseBegun = true;
    if (this.#isInBody) this.#takeBody(bytes);
    else this.#takeHead(bytes, 0);
  }

  #takeHead(bytes: Buffer, from: number): void {
    const user = this.user as ConnectionListener;
    const { reader } = this;
    const end = reader.take(bytes, from, user.method);
    if (end === httpHeadIncomplete) return;
    if (end === httpHeadInvalid) {
      this.#refuse(reader.problem?.message);
      return;
    }
    if (reader.status < 200) {
      this.#takeInterim(user, bytes, end);
      return;
    }
    this.bodyEnd.begin(reader.bodyLength);
    const bodyEnd = this.bodyEnd.hasCome ? end : this.bodyEnd.take(bytes, end);
    if (bodyEnd === httpHeadInvalid) {
      this.#refuse(this.bodyEnd.problem?.message);
      return;
    }
    const isWhole = bodyEnd !== httpHeadIncomplete;
    this.#isInBody = !isWhole;
    this.#isBufferFree = user.responded(this, bytes, end, isWhole ? bodyEnd : bytes.length);
    if (isWhole) this.#finish(bytes, bodyEnd);
  }

  #takeInterim(user: ConnectionListener, bytes: Buffer, end: number): void {
    if (++this.#interimResponses > limits.interimResponsesMax) {
      this.#refuse('It has too many interim responses.');
      return;
    }
    if (this.reader.status === 101) {
      if (!user.mayUpgrade) {
        this.#refuse('It switches to another protocol, which was not requested.');
        return;
      }
      this.#isSwitched = true;
      this.#isBufferFree = false;
      this.user = undefined;
      user.switched(this, bytes.subarray(end));
      return;
    }
    user.informed(this);
    this.reader.reset();
    if (end < bytes.length && this.user === user) this.#takeHead(bytes, end);
  }

  #takeBody(bytes: Buffer): void {
    const user = this.user as ConnectionListener;
    const end = this.bodyEnd.take(bytes, 0);
    if (end === httpHeadInvalid) {
      this.#refuse(this.bodyEnd.problem?.message);
      return;
    }
    const isWhole = end !== httpHeadIncomplete;
    this.#isBufferFree = user.body(this, isWhole && end < bytes.length ? bytes.subarray(0, end) : bytes);
    if (isWhole) this.#finish(bytes, end);
  }

  /** The response has ended at `end`. */
  #finish(bytes: Buffer, end: number): void {
    const { user } = this;
    // The listener has already released the connection.
    if (user === undefined) return;
    this.served += 1;
    this.#isInBody = false;
    this.user = undefined;
    // The listener may have paused the socket at the last part, which would block the next request forever.
    if (this.socket.isPaused()) this.socket.resume();
    // A connection is not reused after an early response, because the instance still expects the rest of the
    // body and would read the next request as part of it.
    this.#released(this, this.reader.isKeptAlive && end === bytes.length && this.hasWholeRequest);
    user.ended(this);
  }

  #refuse(why = 'It is not valid HTTP.'): void {
    const { user } = this;
    this.destroy();
    user?.broken(this, new MalformedResponseError(why));
  }

  /** Handles the end of the instance's output. */
  #ended(): void {
    // After an upgrade, the instance may still read from the half-closed connection.
    if (this.#isSwitched) return;
    const { user } = this;
    const isWhole = this.#isInBody && this.reader.bodyLength === untilCloseBodyLengthSentinel;
    if (isWhole) this.user = undefined;
    // An idle connection is removed from the pool immediately, because a non-idempotent request sent on it
    // would be lost.
    if (this.user === undefined) this.#released(this, false);
    else this.socket.destroy();
    if (isWhole) user?.ended(this);
  }

  #closed(): void {
    const { user } = this;
    this.user = undefined;
    this.#released(this, false);
    user?.broken(this, this.#error ?? new Error('It closed the connection.'));
  }
}

const noBytes = Buffer.alloc(0);

/** The instance's response is invalid, or its framing is ambiguous. */
export class MalformedResponseError extends Error {}

import * as http2 from 'node:http2';
import type * as net from 'node:net';
import { authorityOf } from '../../foundation/std/index.ts';
import { type DialTarget, dial, isEncrypted } from '../../foundation/tls/index.ts';
import {
  type CallSink,
  type ClientCall,
  type GrpcCallConnection,
  Http2GrpcClientCall,
} from './client-call.ts';
import { limits } from './limits.ts';
import { contentType, FrameReader, type GrpcMessageReader } from './wire.ts';

/**
 * One HTTP/2 connection to an instance, which carries any number of calls and never reconnects. It uses
 * Node's timers, because it needs a real socket and is never simulated. @internal
 */
export class GrpcConnection implements GrpcCallConnection {
  readonly where: string;
  readonly #authority: string;
  readonly #scheme: string;
  readonly #socket: net.Socket;
  readonly #session: http2.ClientHttp2Session;
  readonly #calls = new Set<Http2GrpcClientCall>();
  #whenConnected: (() => void)[] = [];
  #failure: Error | undefined;
  #connected = false;
  #usable = true;
  #isLeaving = false;
  /** The timeout of connecting, or of an outstanding PING. */
  #timer: NodeJS.Timeout | undefined;

  /** `where` names the instance in errors. */
  constructor(address: DialTarget, where: string) {
    this.where = where;
    this.#authority = authorityOf(address);
    this.#socket = dial(address, { ALPNProtocols: ['h2'] });
    this.#scheme = isEncrypted(this.#socket) ? 'https' : 'http';
    // Registered before the session's own listeners, which discard the state of its streams.
    this.#socket.on('error', (error) => this.#lost(error));
    this.#socket.on('close', () => this.#lost(undefined));
    this.#session = http2.connect(`http://${this.#authority}`, {
      createConnection: () => this.#socket,
      maxSessionMemory: limits.sessionMemoryMb,
      settings: { enablePush: false, initialWindowSize: limits.streamWindowBytes },
    });
    const tooSlow = `it took no connection within ${limits.connectTimeoutMs} ms`;
    this.#timer = setTimeout(() => this.#giveUp(new Error(tooSlow)), limits.connectTimeoutMs);
    this.#session.once('connect', () => this.#onConnect());
    this.#session.on('error', (error) => this.#lost(error));
    this.#session.once('goaway', () => {
      this.#usable = false;
    });
    this.#session.once('close', () => this.#onClose());
  }

  /**
   * False once the connection has failed, was closed or received GOAWAY. The caller must then open another.
   */
  get usable(): boolean {
    return this.#usable && !this.#session.closed && !this.#session.destroyed;
  }

  /** True once the connection has closed completely. */
  get closed(): boolean {
    return this.#session.destroyed;
  }

  get callsInFlight(): number {
    return this.#calls.size;
  }

  get bytesHeard(): number {
    return this.#socket.bytesRead;
  }

  /** `headers` is a flat list of lower-case names and values, which node:http2 accepts without conversion. */
  call(
    path: string,
    headers: readonly string[],
    sink: CallSink,
    reader: GrpcMessageReader = new FrameReader(),
  ): ClientCall {
    const stream = this.#session.request([
      ':method',
      'POST',
      ':path',
      path,
      ':scheme',
      this.#scheme,
      ':authority',
      this.#authority,
      'te',
      'trailers',
      ...(headers.some((name, at) => at % 2 === 0 && name === 'content-type')
        ? []
        : ['content-type', contentType]),
      ...headers,
    ]);
    const call = new Http2GrpcClientCall(stream, this, sink, reader);
    this.#calls.add(call);
    return call;
  }

  /** Calls back once connected. If connecting fails, each call gets the error instead. */
  whenConnected(connected: () => void): void {
    if (this.#connected) connected();
    else this.#whenConnected.push(connected);
  }

  /**
   * Closes once the calls in flight have ended. Sending GOAWAY earlier would make Node refuse the requests
   * that it has not written yet.
   */
  close(): void {
    this.#usable = false;
    this.#isLeaving = true;
    if (this.#calls.size === 0 && !this.#session.destroyed) this.#session.close();
  }

  destroy(): void {
    this.#lost(undefined);
    if (!this.#session.destroyed) this.#session.destroy();
  }

  ended(call: Http2GrpcClientCall): void {
    this.#calls.delete(call);
    if (this.#isLeaving) this.close();
  }

  suspect(bytesHeardBefore: number): void {
    const isBusy = this.#timer !== undefined || !this.#connected || this.#session.destroyed;
    if (isBusy || this.bytesHeard !== bytesHeardBefore) return;
    const silent = new Error(`it said nothing for ${limits.pingTimeoutMs} ms`);
    this.#timer = setTimeout(() => {
      // The check is deferred, so that input which arrived while this process was paused is read first.
      setImmediate(() => {
        this.#stopTimer();
        if (this.bytesHeard === bytesHeardBefore) this.#giveUp(silent);
      });
    }, limits.pingTimeoutMs);
    this.#session.ping(() => this.#stopTimer());
  }

  unsent(stream: http2.ClientHttp2Stream, wasQueued: boolean, cause?: Error): Error | undefined {
    // If connecting failed, Node ends each pending stream with an error whose `cause` is the connection's
    // error.
    if (!this.#connected)
      return this.#failure ?? (cause?.cause as Error) ?? cause ?? new Error('it was closed');
    if (stream.rstCode === http2.constants.NGHTTP2_REFUSED_STREAM)
      return new Error('the peer takes no calls now');
    if (wasQueued)
      return this.#failure ?? new Error('its connection broke while the call waited for others');
    return undefined;
  }

  #onConnect(): void {
    this.#stopTimer();
    this.#connected = true;
    if (!this.#session.destroyed) this.#session.setLocalWindowSize(limits.connectionWindowBytes);
    for (const connected of this.#whenConnected.splice(0)) connected();
  }

  #onClose(): void {
    this.#usable = false;
    this.#stopTimer();
    this.#whenConnected = [];
  }

  /** Records for each call whether it was sent, before its stream loses that state. */
  #lost(error: Error | undefined): void {
    this.#failure ??= error;
    this.#usable = false;
    for (const call of this.#calls) call.connectionLost();
  }

  #giveUp(error: Error): void {
    this.#lost(error);
    this.#session.destroy(error);
  }

  #stopTimer(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}

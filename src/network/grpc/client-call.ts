import * as http2 from 'node:http2';
import { describeError, HoldfastError, Misdirected } from '../../foundation/std/index.ts';
import {
  errorOf,
  type GrpcMessageReader,
  grpcErrorCodeOfHttpStatus,
  grpcStatusFromHeaders,
  type Status,
} from './wire.ts';

/** @internal Where the events of one call go. `ended` comes once and last, unless the call was cancelled. */
export interface CallSink {
  /** Receives the response headers. A trailers-only response has none. */
  header?(headers: http2.IncomingHttpHeaders, raw?: readonly string[]): void;
  message(bytes: Buffer): void;
  /**
   * `error` is undefined for status OK. With `answered` it is the peer's own status, and with
   * `mayHaveExecuted: false` the call was provably not sent. `raw` has the trailers as a flat list of names
   * and values, with repeated headers kept apart.
   */
  ended(
    error: HoldfastError | undefined,
    trailers: http2.IncomingHttpHeaders,
    raw?: readonly string[],
  ): void;
}

/** @internal A call in flight. */
export interface ClientCall {
  /**
   * Sends one framed message. Returns false under backpressure, and the caller should then wait for
   * `onDrain`.
   */
  write(frame: Buffer): boolean;
  onDrain(listener: () => void): void;
  /** Stops or resumes `message`: backpressure towards the peer. */
  setReading(reading: boolean): void;
  /** No more messages will be sent. */
  end(frame?: Buffer): void;
  cancel(): void;
}

/** What a call needs of its connection. */
export interface GrpcCallConnection {
  /** Names the instance in errors. */
  readonly where: string;
  /** The number of bytes received so far. */
  readonly bytesHeard: number;
  ended(call: Http2GrpcClientCall): void;
  /** Reports an abandoned call. If nothing has been received since it began, the peer may be dead. */
  suspect(bytesHeardBefore: number): void;
  /** Why the call provably did not reach the peer's application; undefined when it may have. */
  unsent(stream: http2.ClientHttp2Stream, wasQueued: boolean, cause?: Error): Error | undefined;
}

const { NGHTTP2_CANCEL, NGHTTP2_STREAM_STATE_IDLE } = http2.constants;

/** A call as a stream of its connection. */
export class Http2GrpcClientCall implements ClientCall {
  readonly #stream: http2.ClientHttp2Stream;
  readonly #connection: GrpcCallConnection;
  readonly #sink: CallSink;
  readonly #reader: GrpcMessageReader;
  readonly #bytesHeardBefore: number;
  #httpStatus = 0;
  /** On a connection in memory, Node can emit a response's first bytes before its headers. */
  readonly #earlyChunks: Buffer[] = [];
  #status: Status | undefined;
  #trailers: http2.IncomingHttpHeaders = {};
  #rawTrailers: readonly string[] = [];
  #cause: Error | undefined;
  /**
   * The call was still waiting for a free stream under the peer's concurrency limit when the connection
   * broke.
   */
  #wasQueued = false;
  #ended = false;

  constructor(
    stream: http2.ClientHttp2Stream,
    line: GrpcCallConnection,
    sink: CallSink,
    reader: GrpcMessageReader,
  ) {
    this.#stream = stream;
    this.#connection = line;
    this.#sink = sink;
    this.#reader = reader;
    this.#bytesHeardBefore = line.bytesHeard;
    stream.on('response', (headers, _flags, raw: readonly string[] = []) => {
      reader.encoding = headers['grpc-encoding'];
      this.#httpStatus = headers[':status'] ?? 0;
      if (this.#httpStatus === 421) return this.#end(new Misdirected(line.where));
      this.#noteStatus(headers, raw);
      const hasBegun = this.#httpStatus === 200 && this.#status === undefined;
      if (hasBegun && !this.#ended) sink.header?.(headers, raw);
      for (const chunk of this.#earlyChunks.splice(0)) this.#received(chunk);
    });
    stream.on('trailers', (trailers, _flags, raw: readonly string[] = []) =>
      this.#noteStatus(trailers, raw),
    );
    stream.on('data', (chunk: Buffer) => {
      if (this.#httpStatus === 0) this.#earlyChunks.push(chunk);
      else this.#received(chunk);
    });
    stream.on('end', () => {
      if (this.#status !== undefined) this.#end(this.#verdict(this.#status));
    });
    stream.on('error', (error) => {
      this.#cause = error;
    });
    stream.on('close', () => {
      line.ended(this);
      if (!this.#ended) this.#end(this.#truncationError());
    });
  }

  write(frame: Buffer): boolean {
    return this.#stream.write(frame);
  }

  onDrain(listener: () => void): void {
    this.#stream.on('drain', listener);
  }

  setReading(reading: boolean): void {
    if (reading) this.#stream.resume();
    else this.#stream.pause();
  }

  end(frame?: Buffer): void {
    if (frame === undefined) this.#stream.end();
    else this.#stream.end(frame);
  }

  cancel(): void {
    this.#ended = true;
    this.#reset();
    this.#connection.suspect(this.#bytesHeardBefore);
  }

  connectionLost(): void {
    this.#neverEnd();
    this.#wasQueued ||= this.#stream.state.state === NGHTTP2_STREAM_STATE_IDLE;
  }

  /** Reads the status from the trailers, or from the headers of a trailers-only response. */
  #noteStatus(headers: http2.IncomingHttpHeaders, raw: readonly string[]): void {
    const status = grpcStatusFromHeaders(headers);
    if (status === undefined) return;
    this.#status = status;
    this.#trailers = headers;
    this.#rawTrailers = raw;
  }

  #received(chunk: Buffer): void {
    if (this.#ended || this.#httpStatus !== 200) return;
    try {
      for (const message of this.#reader.push(chunk)) this.#sink.message(message);
    } catch (cause) {
      const { code } = cause as HoldfastError;
      const text = `${this.#connection.where} responded with what cannot be read`;
      // Whatever is wrong with the response, the call may have been executed.
      const options = { cause, mayHaveExecuted: true, retryable: false };
      this.#end(new HoldfastError(code, `${text}: ${describeError(cause)}`, options));
      this.#reset();
    }
  }

  #verdict(status: Status): HoldfastError | undefined {
    if (status.status !== 0) return errorOf(status, this.#connection.where);
    if (this.#reader.unfinishedBytes === 0) return undefined;
    return new HoldfastError(
      'internal',
      `${this.#connection.where} ended its response in the middle of a message.`,
    );
  }

  #truncationError(): HoldfastError {
    const { where } = this.#connection;
    // An OK status counts only if the whole response before it has arrived.
    if (this.#status !== undefined && this.#status.status !== 0) return errorOf(this.#status, where);
    if (this.#httpStatus !== 0 && this.#httpStatus !== 200) {
      const text = `${where} responded with HTTP status ${this.#httpStatus}.`;
      const options = { cause: this.#cause, answered: true, mayHaveExecuted: true };
      return new HoldfastError(grpcErrorCodeOfHttpStatus(this.#httpStatus), text, options);
    }
    const unsent = this.#connection.unsent(this.#stream, this.#wasQueued, this.#cause);
    if (unsent !== undefined) {
      const text = `${where} cannot be reached (${describeError(unsent)}).`;
      return new HoldfastError('unavailable', text, { cause: unsent, mayHaveExecuted: false });
    }
    const text = `${where} disconnected before its response was complete.`;
    return new HoldfastError('unavailable', text, { cause: this.#cause });
  }

  #end(error: HoldfastError | undefined): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#sink.ended(error, this.#trailers, this.#rawTrailers);
    // The peer has sent its status, so it will not read the rest of the request.
    if (!this.#stream.writableFinished) this.#reset();
  }

  #reset(): void {
    this.#neverEnd();
    this.#stream.close(NGHTTP2_CANCEL);
  }

  /**
   * Node normally ends a request stream before resetting it, and the peer would then treat a partial request
   * as complete. This suppresses that end.
   */
  #neverEnd(): void {
    this.#stream._final = (done) => done();
  }
}

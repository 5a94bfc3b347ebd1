import type { Socket } from 'node:net';
import { writeBatched } from '../../../application/service/index.ts';
import type { HttpResponseHeadReader } from '../../../network/http1/index.ts';
import {
  ChunkedBodyDecoder,
  chunkedBodyLengthSentinel,
  limits as http1Limits,
  untilCloseBodyLengthSentinel,
} from '../../../network/http1/index.ts';
import { limits } from '../limits.ts';
import {
  droppedResponseHeaders,
  gatewayHeaderNameTable,
  responseHeadersDroppedWhenReframed,
} from './headers.ts';

/** The part of a client's connection that responses are written to. */
interface ResponseRecipient {
  readonly socket: Socket;
  readonly reader: { readonly isHttp10: boolean };
  connectionLine(mayStayOpen: boolean): string;
}

/**
 * Writes instances' responses to a client, in sequence. Bytes are forwarded unchanged unless the body must be
 * reframed. Methods that return a boolean return false for backpressure.
 */
export class ResponseWriter {
  /** The latest bytes are not all in the kernel yet, so their buffer must not be reused. */
  needsBytes = false;
  readonly #client: ResponseRecipient;
  /** Whether a close-delimited response is chunked, so that the client's connection can stay open. */
  #addsChunking = false;
  /** Decodes a chunked response for an HTTP/1.0 client. */
  #unchunking: ChunkedBodyDecoder | undefined;

  constructor(client: ResponseRecipient) {
    this.#client = client;
  }

  /** Returns the status line and headers for the client. `ownLines` are the headers that the gateway adds. */
  headOf(
    { head, status, bodyLength }: HttpResponseHeadReader,
    ownLines: string,
    translate: (lines: string) => string,
  ): string {
    const { isHttp10 } = this.#client.reader;
    const isUnchunked = bodyLength === chunkedBodyLengthSentinel && isHttp10;
    this.#addsChunking = bodyLength === untilCloseBodyLengthSentinel && !isHttp10;
    this.#unchunking = isUnchunked
      ? new ChunkedBodyDecoder(gatewayHeaderNameTable, http1Limits)
      : undefined;
    const line = head.text.slice('HTTP/1.x'.length, head.lineLength + 2);
    // Framing headers are stripped from a 204, or a client might wait for a body (RFC 9112, 6.1).
    const isFramed = !isUnchunked && status !== 204;
    const lines = translate(
      head.linesWithout(isFramed ? droppedResponseHeaders : responseHeadersDroppedWhenReframed),
    );
    const framing = this.#addsChunking ? 'transfer-encoding: chunked\r\n' : '';
    const connection = this.#client.connectionLine(bodyLength >= 0 || !isHttp10);
    return `HTTP/1.1${line}${lines}${ownLines}${framing}${connection}\r\n`;
  }

  /** Writes the head and the body bytes that arrived with it, in a single write if they are small. */
  begin(head: string, bytes: Buffer, from: number, to: number): boolean {
    const { socket } = this.#client;
    this.needsBytes = false;
    if (to === from) return socket.write(head, 'latin1');
    const isSame = !this.#addsChunking && this.#unchunking === undefined;
    if (isSame && to - from <= limits.oneWriteBytesMax) {
      return writeBatched(socket, head + bytes.toString('latin1', from, to), 'latin1');
    }
    socket.cork();
    socket.write(head, 'latin1');
    const isTaken = this.#write(bytes.subarray(from, to));
    socket.uncork();
    this.needsBytes = socket.writableLength > 0;
    return isTaken;
  }

  write(bytes: Buffer): boolean {
    const { socket } = this.#client;
    // Bytes that must queue are copied, so that a small slice does not retain a large buffer.
    const waits = socket.writableLength > 0;
    const isTaken = this.#write(waits ? Buffer.from(bytes) : bytes);
    this.needsBytes = !waits && socket.writableLength > 0;
    return isTaken;
  }

  end(): void {
    if (this.#addsChunking) this.#client.socket.write('0\r\n\r\n', 'latin1');
  }

  /** Forwards an interim response (1xx), which HTTP/1.0 does not support (RFC 9110, 15.2). */
  interim({ head }: HttpResponseHeadReader): void {
    if (this.#client.reader.isHttp10) return;
    const line = head.text.slice(0, head.lineLength + 2);
    this.#client.socket.write(
      `${line}${head.linesWithout(responseHeadersDroppedWhenReframed)}\r\n`,
      'latin1',
    );
  }

  #write(bytes: Buffer): boolean {
    const { socket } = this.#client;
    if (this.#unchunking !== undefined) {
      this.#unchunking.take(bytes, 0, (data) => socket.write(data));
      return !socket.writableNeedDrain;
    }
    if (!this.#addsChunking) return socket.write(bytes);
    socket.cork();
    socket.write(`${bytes.length.toString(16)}\r\n`, 'latin1');
    socket.write(bytes);
    const isTaken = socket.write('\r\n', 'latin1');
    socket.uncork();
    return isTaken;
  }
}

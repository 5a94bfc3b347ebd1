import { frameHeaderBytes, frameHeaderProblem, magic, readU16, readU32 } from './wire.ts';

/** Takes the frames of a connection in their order. */
export interface FrameSink {
  frame(type: number, kind: number, id: number, payload: Uint8Array): void;
}

/**
 * Splits incoming bytes into frames. A payload within one chunk is a view of that chunk, and one that spans
 * chunks is copied once into an array of its own. Invariant: nothing is delivered after invalid input or
 * `stop`.
 */
export class FrameReader {
  /** The payload limit. It is small until the peer is authenticated. */
  payloadBytesMax: number;
  #magicLength = 0;
  /** The first part of a header, when the rest has not arrived. */
  readonly #head = new Uint8Array(frameHeaderBytes);
  #headLength = 0;
  /** The payload that has arrived in part. */
  #payload: Uint8Array | undefined;
  #payloadLength = 0;
  /** The header read last. */
  #type = 0;
  #kind = 0;
  #id = 0;
  #length = 0;
  #problem: string | undefined;
  #stopped = false;

  constructor(payloadBytesMax: number) {
    this.payloadBytesMax = payloadBytesMax;
  }

  get stopped(): boolean {
    return this.#stopped;
  }

  stop(): void {
    this.#stopped = true;
    this.#payload = undefined;
  }

  /** Parses a chunk. On invalid input it stops and returns a description, such as "sent a frame of ...". */
  push(chunk: Uint8Array, sink: FrameSink): string | undefined {
    if (this.#stopped) return undefined;
    let at = this.#takeMagic(chunk);
    at = this.#finish(chunk, at, sink);
    while (!this.#stopped && chunk.length - at >= frameHeaderBytes && this.#begin(chunk, at)) {
      const start = at + frameHeaderBytes;
      const end = start + this.#length;
      if (end > chunk.length) {
        at = this.#keep(chunk, start);
        break;
      }
      at = end;
      sink.frame(this.#type, this.#kind, this.#id, chunk.subarray(start, end));
    }
    if (!this.#stopped && at < chunk.length) {
      this.#head.set(chunk.subarray(at));
      this.#headLength = chunk.length - at;
    }
    return this.#problem;
  }

  #takeMagic(chunk: Uint8Array): number {
    let at = 0;
    while (this.#magicLength < magic.length && at < chunk.length) {
      if (chunk[at++] !== magic[this.#magicLength++]) {
        this.#fail('does not speak the protocol of links');
        break;
      }
    }
    return at;
  }

  /** Continues a frame that began in an earlier chunk. Returns the offset of the next frame. */
  #finish(chunk: Uint8Array, start: number, sink: FrameSink): number {
    let at = start;
    if (this.#stopped) return at;
    if (this.#headLength > 0) {
      const part = chunk.subarray(at, at + frameHeaderBytes - this.#headLength);
      this.#head.set(part, this.#headLength);
      this.#headLength += part.length;
      at += part.length;
      if (this.#headLength < frameHeaderBytes) return at;
      this.#headLength = 0;
      if (!this.#begin(this.#head, 0)) return at;
      this.#keep(chunk, chunk.length);
    }
    if (this.#payload === undefined) return at;
    const part = chunk.subarray(at, at + this.#payload.length - this.#payloadLength);
    this.#payload.set(part, this.#payloadLength);
    this.#payloadLength += part.length;
    at += part.length;
    if (this.#payloadLength < this.#payload.length) return at;
    const payload = this.#payload;
    this.#payload = undefined;
    sink.frame(this.#type, this.#kind, this.#id, payload);
    return at;
  }

  /** Allocates a payload that may begin in this chunk. Returns the offset of the first unused byte. */
  #keep(chunk: Uint8Array, start: number): number {
    this.#payload = new Uint8Array(this.#length);
    this.#payload.set(chunk.subarray(start));
    this.#payloadLength = chunk.length - start;
    return chunk.length;
  }

  /** Reads a frame header. Returns false if it is invalid. */
  #begin(bytes: Uint8Array, at: number): boolean {
    this.#length = readU32(bytes, at);
    this.#type = bytes[at + 4] as number;
    this.#kind = readU16(bytes, at + 6);
    this.#id = readU32(bytes, at + 8);
    const problem = frameHeaderProblem(
      this.#type,
      bytes[at + 5] as number,
      this.#kind,
      this.#id,
      this.#length,
    );
    if (problem !== undefined) this.#fail(problem);
    else if (this.#length > this.payloadBytesMax) {
      this.#fail(`sent a frame of ${this.#length} bytes, over the bound of ${this.payloadBytesMax}`);
    }
    return !this.#stopped;
  }

  #fail(problem: string): void {
    this.#problem = problem;
    this.stop();
  }
}

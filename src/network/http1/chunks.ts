import { carriageReturn, lineFeed } from './characters.ts';
import { type HeaderNameMatcher, headerFieldCodes } from './field-names.ts';
import { HttpHeadParser, httpHeadIncomplete, httpHeadInvalid } from './head.ts';
import type { Http1Limits } from './limits.ts';
import { badRequestProblem, type HttpParseProblem } from './problem.ts';

const phase = {
  size: 0,
  extension: 1,
  sizeEnd: 2,
  data: 3,
  dataEnd: 4,
  dataEndLine: 5,
  trailer: 6,
} as const;

/** Decodes a chunked body (RFC 9112, 7.1). Extensions are bounded and dropped. */
export class ChunkedBodyDecoder {
  /** The trailers, once `take` has returned the end of the body. */
  readonly trailer: HttpHeadParser;
  problem: HttpParseProblem | undefined;
  readonly #limits: Http1Limits;
  #phase: number = phase.size;
  #size = 0;
  #digits = 0;
  /** The current chunk's extension, from its semicolon on, and the total length of all extensions. */
  #extension = '';
  #extensionsLength = 0;

  constructor(names: HeaderNameMatcher, limits: Http1Limits) {
    this.#limits = limits;
    this.trailer = new HttpHeadParser(
      names,
      { ...limits, headBytesMax: limits.trailerBytesMax },
      'trailer',
    );
  }

  reset(): void {
    this.problem = undefined;
    this.#extensionsLength = 0;
    this.#startSize();
  }

  /**
   * Passes the chunk data in `bytes`, starting at `from`, to `onData` without copying. Returns the offset at
   * which the body ends, `httpHeadIncomplete` or `httpHeadInvalid`.
   */
  take(bytes: Buffer, from: number, onData: (data: Buffer) => void): number {
    let at = from;
    while (at < bytes.length) {
      if (this.#phase === phase.data) {
        const end = Math.min(bytes.length, at + this.#size);
        onData(at === 0 && end === bytes.length ? bytes : bytes.subarray(at, end));
        this.#size -= end - at;
        at = end;
        if (this.#size === 0) this.#phase = phase.dataEnd;
      } else if (this.#phase === phase.trailer) {
        return this.#takeTrailer(bytes, at);
      } else {
        this.problem = this.#takeByte(bytes[at] as number);
        if (this.problem !== undefined) return httpHeadInvalid;
        at++;
      }
    }
    return httpHeadIncomplete;
  }

  #takeByte(byte: number): HttpParseProblem | undefined {
    switch (this.#phase) {
      case phase.size:
        return this.#takeDigit(byte);
      case phase.extension:
        return this.#takeExtension(byte);
      case phase.sizeEnd:
        if (byte !== lineFeed)
          return badRequestProblem('The size of a chunk ends with a bare carriage return.');
        if (this.#size > 0) this.#phase = phase.data;
        else this.#startTrailer();
        return undefined;
      case phase.dataEnd:
        this.#phase = phase.dataEndLine;
        return byte === carriageReturn ? undefined : badRequestProblem('A chunk is longer than its size.');
      default:
        this.#startSize();
        return byte === lineFeed ? undefined : badRequestProblem('A chunk is longer than its size.');
    }
  }

  #takeDigit(byte: number): HttpParseProblem | undefined {
    const digit = hexDigits[byte] as number;
    if (digit < 16) {
      // The digits are limited so that the size fits in a number. No sender needs that many leading zeros.
      if (++this.#digits > 12) return badRequestProblem('A chunk has a size with too many digits.');
      this.#size = this.#size * 16 + digit;
      return undefined;
    }
    if (this.#digits === 0) return badRequestProblem('A chunk has no size in hexadecimal digits.');
    if (byte === carriageReturn) this.#phase = phase.sizeEnd;
    else if (byte === semicolon) this.#startExtension();
    else return badRequestProblem('A chunk has a size that is not hexadecimal.');
    return undefined;
  }

  #takeExtension(byte: number): HttpParseProblem | undefined {
    if (byte !== carriageReturn) {
      this.#extension += String.fromCharCode(byte);
      const isTooLong = ++this.#extensionsLength > this.#limits.chunkExtensionBytesMax;
      return isTooLong ? badRequestProblem('The extensions of the chunks are too long.') : undefined;
    }
    this.#phase = phase.sizeEnd;
    return extensions.test(this.#extension) ? undefined : badRequestProblem('A chunk has a bad extension.');
  }

  #startExtension(): void {
    this.#extension = ';';
    this.#phase = phase.extension;
  }

  #startSize(): void {
    this.#phase = phase.size;
    this.#size = 0;
    this.#digits = 0;
  }

  #startTrailer(): void {
    this.#phase = phase.trailer;
    this.trailer.reset();
  }

  #takeTrailer(bytes: Buffer, from: number): number {
    const end = this.trailer.take(bytes, from);
    if (end === httpHeadInvalid) this.problem = this.trailer.problem;
    if (end < 0) return end;
    for (let index = 0; index < this.trailer.fieldCount; index++) {
      // Headers that affect framing or routing are not allowed in trailers (RFC 9110, 6.5.1).
      if (this.trailer.codeAt(index) !== headerFieldCodes.ordinary) {
        this.problem = badRequestProblem(
          `The trailer has a header that must not be there: ${this.trailer.nameAt(index)}.`,
        );
        return httpHeadInvalid;
      }
    }
    return end;
  }
}

const semicolon = 0x3b;

/**
 * Matches chunk extensions: names with optional values (RFC 9112, 7.1.1), without white space. Extensions are
 * not interpreted here, but they may be forwarded to parsers that reject white space.
 */
const extensions = (() => {
  const token = "[\\w!#$%&'*+.^`|~-]+";
  const quoted = '"(?:[\\t !#-[\\]-~\\x80-\\xff]|\\\\[\\t -~\\x80-\\xff])*"';
  return new RegExp(`^(?:;${token}(?:=(?:${token}|${quoted}))?)+$`);
})();

const hexDigits = Uint8Array.from({ length: 256 }, (_, code) => {
  const digit = Number.parseInt(String.fromCharCode(code), 16);
  return Number.isNaN(digit) ? 255 : digit;
});

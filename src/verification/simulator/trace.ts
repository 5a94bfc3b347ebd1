import { limits } from './limits.ts';

/**
 * 64-bit FNV-1a (Fowler, Noll, Vo) over words instead of bytes. It keeps two 32-bit halves, because BigInt is
 * too slow.
 */
export class TraceHash {
  // Both halves are signed, so that all arithmetic stays in 32-bit integers.
  #high = 0xcbf29ce4 | 0;
  #low = 0x84222325 | 0;

  word(word: number): void {
    const low = this.#low ^ word;
    this.#high = highHalfOfProduct(this.#high, low);
    this.#low = Math.imul(low, 435);
  }

  text(text: string): void {
    // `word` is inlined here, because this loop takes a large share of a simulation's time.
    let high = this.#high;
    let low = this.#low;
    for (let index = 0; index < text.length; index++) {
      low ^= text.charCodeAt(index);
      high = highHalfOfProduct(high, low);
      low = Math.imul(low, 435);
    }
    this.#high = high;
    this.#low = low;
    this.word(text.length);
  }

  bytes(bytes: Uint8Array): void {
    for (const byte of bytes) this.word(byte);
    this.word(bytes.byteLength);
  }

  get low(): number {
    return this.#low >>> 0;
  }

  /** Sixteen hexadecimal digits. */
  hex(): string {
    return (this.#high >>> 0).toString(16).padStart(8, '0') + this.low.toString(16).padStart(8, '0');
  }
}

/** Multiplies by the FNV prime, 2^40 + 435. Its first term adds `low << 8` to the high half. */
function highHalfOfProduct(high: number, low: number): number {
  const carry = ((low >>> 16) * 435 + (((low & 0xffff) * 435) >>> 16)) >>> 16;
  return (Math.imul(high, 435) + carry + (low << 8)) | 0;
}

/**
 * Derives a seed for one of a simulation's random streams, so that drawing from one stream does not affect
 * the other streams.
 */
export function deriveSeed(seed: number, purpose: string): number {
  const hash = new TraceHash();
  hash.word(seed);
  hash.text(purpose);
  return hash.low;
}

/** Records a host's events at the current virtual time. */
export interface TraceRecorder {
  /** `host` is empty for an event of the simulation itself. */
  record(host: string, kind: string, details: string): void;
}

/**
 * The trace of a run: a hash of all events, and the last lines as text. Two runs with the same seed have the
 * same hash; if they do not, something in the program under test is not deterministic.
 */
export class ExecutionTrace {
  readonly #hash = new TraceHash();
  readonly #timesUs: number[] = [];
  readonly #lines: string[][] = [];
  readonly #linesMax: number;
  #count = 0;

  constructor(linesMax: number) {
    this.#linesMax = linesMax;
  }

  get count(): number {
    return this.#count;
  }

  record(timeUs: number, host: string, kind: string, details: string): void {
    const hash = this.#hash;
    hash.word(timeUs >>> 0);
    hash.word(timeUs / 0x1_0000_0000);
    hash.text(host);
    hash.text(kind);
    hash.text(details);
    if (this.#linesMax > 0) {
      const slot = this.#count % this.#linesMax;
      this.#timesUs[slot] = timeUs;
      this.#lines[slot] = [host, kind, details];
    }
    this.#count++;
  }

  hex(): string {
    return this.#hash.hex();
  }

  /** The lines kept, oldest first: `   12.345 ms  a  deliver  from b ...`. */
  transcript(): string[] {
    const kept = Math.min(this.#count, this.#linesMax);
    const lines: string[] = [];
    for (let index = this.#count - kept; index < this.#count; index++) {
      const slot = index % this.#linesMax;
      const [host = '', kind = '', details = ''] = this.#lines[slot] ?? [];
      const time = ((this.#timesUs[slot] ?? 0) / 1000).toFixed(3).padStart(12);
      const shown =
        details.length > limits.detailsCharactersMax
          ? `${details.slice(0, limits.detailsCharactersMax)}...`
          : details;
      lines.push(`${time} ms  ${host.padEnd(8)} ${kind.padEnd(10)} ${shown}`.trimEnd());
    }
    return lines;
  }
}

/** Thrown by a `ByteReader` for invalid input. It is caught only where bytes enter the process. */
export class MalformedBytes extends Error {
  override readonly name = 'MalformedBytes';
}

/**
 * The buffers that a `ByteWriter` returns are cut from shared slabs of this size, unless they would fill a
 * large part of a slab.
 */
const slabBytes = 64 * 1024;
const ownSlabBytesMin = slabBytes / 8;
/** An empty Buffer, or undefined in a browser, which loads this folder too but has no Buffer. */
const emptyBuffer = /* @__PURE__ */ (() =>
  typeof Buffer === 'undefined' ? undefined : Buffer.alloc(0))() as Buffer;

/**
 * Appends numbers and texts to a buffer that grows. Numbers are variable-length (LEB128) up to 2^53 - 1;
 * texts are their UTF-8 length and bytes.
 */
export class ByteWriter {
  #bytes: Buffer;
  #length = 0;
  #slab: Buffer = emptyBuffer;
  /** The number of bytes of the slab that are in use. */
  #slabEnd = 0;

  constructor(capacity = 256) {
    this.#bytes = Buffer.allocUnsafeSlow(capacity);
  }

  get length(): number {
    return this.#length;
  }

  u8(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** A whole number in [0, 2^53). */
  varint(value: number): void {
    this.#reserve(8);
    let rest = value;
    while (rest > 0x7f) {
      this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#length++] = rest;
  }

  text(text: string): void {
    // Most texts are short and ASCII: their length in bytes is then known before they are written.
    const most = text.length * 3;
    this.#reserve(most + 8);
    if (text.length < 64 && this.#ascii(text)) return;
    const bytes = Buffer.byteLength(text);
    this.varint(bytes);
    this.#length += this.#bytes.write(text, this.#length, bytes, 'utf8');
  }

  /** Writes an incarnation id or node id, given as 16 hexadecimal digits, as 8 bytes. */
  id(hex: string): void {
    this.#reserve(8);
    this.#bytes.set(idsWritten.bytesOf(hex), this.#length);
    this.#length += 8;
  }

  bytes(bytes: Uint8Array): void {
    this.#reserve(bytes.byteLength);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.byteLength;
  }

  /**
   * Returns the written bytes, which are never overwritten, and empties the writer. Results of one writer
   * share memory, so use separate writers for long-lived and short-lived data.
   */
  take(): Buffer {
    const length = this.#length;
    this.#length = 0;
    if (length >= ownSlabBytesMin) return Buffer.copyBytesFrom(this.#bytes, 0, length);
    if (this.#slab.length - this.#slabEnd < length) {
      // Results are cut from a shared slab, because an allocation per record would cost more than writing it.
      this.#slab = Buffer.allocUnsafeSlow(slabBytes);
      this.#slabEnd = 0;
    }
    const start = this.#slabEnd;
    this.#slabEnd += length;
    this.#bytes.copy(this.#slab, start, 0, length);
    return this.#slab.subarray(start, start + length);
  }

  /** Returns the written bytes as base64url text, and empties the writer. */
  takeText(): string {
    const text = this.#bytes.toString('base64url', 0, this.#length);
    this.#length = 0;
    return text;
  }

  #ascii(text: string): boolean {
    const start = this.#length;
    this.#bytes[start] = text.length;
    for (let index = 0; index < text.length; index++) {
      const code = text.charCodeAt(index);
      if (code > 0x7f) return false;
      this.#bytes[start + 1 + index] = code;
    }
    this.#length = start + 1 + text.length;
    return true;
  }

  #reserve(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed <= this.#bytes.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, this.#bytes.length * 2));
    this.#bytes.copy(grown, 0, 0, this.#length);
    this.#bytes = grown;
  }
}

/** Reads what a `ByteWriter` wrote. Every read beyond the end throws `MalformedBytes`. */
export class ByteReader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  get done(): boolean {
    return this.#at === this.#bytes.length;
  }

  /** How many bytes have been read. */
  get position(): number {
    return this.#at;
  }

  /** Returns the bytes read since `position`, without copying. */
  since(position: number): Uint8Array {
    return this.#bytes.subarray(position, this.#at);
  }

  u8(): number {
    const value = this.#bytes[this.#at++];
    if (value === undefined) throw new MalformedBytes('The bytes end too early.');
    return value;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (;;) {
      const byte = this.u8();
      value += (byte & 0x7f) * scale;
      if (value > Number.MAX_SAFE_INTEGER) throw new MalformedBytes('A number is too large.');
      if (byte < 0x80) return value;
      scale *= 0x80;
      if (scale > 2 ** 49) throw new MalformedBytes('A number is too long.');
    }
  }

  text(): string {
    const length = this.varint();
    const start = this.#skip(length);
    return this.#bytes.toString('utf8', start, start + length);
  }

  id(): string {
    return idsRead.textAt(this.#bytes, this.#skip(8));
  }

  skip(length: number): void {
    this.#skip(length);
  }

  /** Reads `length` bytes as a view of the input, without copying. */
  view(length: number): Uint8Array {
    const start = this.#skip(length);
    return this.#bytes.subarray(start, start + length);
  }

  /** Returns all remaining bytes, without copying. */
  rest(): Uint8Array {
    return this.view(this.#bytes.length - this.#at);
  }

  /** Reads an item count, and checks that the remaining bytes can hold that many items of `bytesMin`. */
  count(bytesMin: number): number {
    const count = this.varint();
    if (count * bytesMin > this.#bytes.length - this.#at) {
      throw new MalformedBytes('A list is longer than its bytes.');
    }
    return count;
  }

  end(): void {
    if (!this.done) throw new MalformedBytes('There are bytes behind the end.');
  }

  #skip(length: number): number {
    const start = this.#at;
    if (length > this.#bytes.length - start) throw new MalformedBytes('The bytes end too early.');
    this.#at = start + length;
    return start;
  }
}

/**
 * Caches the text and bytes of incarnation and node ids, which are few and occur in every record. An id's
 * last digits select its slot, and a later id evicts an earlier one.
 */
class KnownIds {
  readonly #texts = new Array<string>(256).fill('');
  readonly #bytes = new Array<Uint8Array>(256).fill(emptyBuffer);

  bytesOf(hex: string): Uint8Array {
    const place = ((hex.charCodeAt(14) << 4) ^ hex.charCodeAt(15)) & 0xff;
    if (this.#texts[place] !== hex) this.#keep(place, hex);
    return this.#bytes[place] as Uint8Array;
  }

  textAt(bytes: Buffer, start: number): string {
    const place = bytes[start + 7] as number;
    if (!isAt(this.#bytes[place] as Uint8Array, bytes, start)) {
      this.#keep(place, bytes.toString('hex', start, start + 8));
    }
    return this.#texts[place] as string;
  }

  #keep(place: number, hex: string): void {
    this.#texts[place] = hex;
    this.#bytes[place] = Buffer.from(hex, 'hex');
  }
}

function isAt(id: Uint8Array, bytes: Buffer, start: number): boolean {
  for (let index = 0; index < 8; index++) if (id[index] !== bytes[start + index]) return false;
  return true;
}

const idsWritten = /* @__PURE__ */ new KnownIds();
const idsRead = /* @__PURE__ */ new KnownIds();

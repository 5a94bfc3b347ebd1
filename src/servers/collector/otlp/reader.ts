import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

/**
 * Reads protobuf in place: a length-delimited field is identified by its end offset, and nothing is allocated
 * unless it is kept. Throws an error that describes the malformed bytes.
 */
export class ProtobufReader extends BinaryReader {
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    super(bytes);
    this.#bytes = bytes;
  }

  /** Reads the length prefix of a length-delimited field, and returns the field's end offset. */
  enter(): number {
    const length = this.uint32();
    if (this.pos + length > this.len) throw new RangeError('premature EOF');
    return this.pos + length;
  }

  /**
   * Seeks to the end of a length-delimited part. Reading past that end is an error, because those bytes
   * belong to another part.
   */
  leave(end: number): void {
    if (this.pos > end) throw new RangeError('a part is longer than its whole');
    this.pos = end;
  }

  /** Seeks to each message in field `number` of the message that ends at `end`, and yields where it ends. */
  *messages(number: number, end: number): Generator<number> {
    while (this.pos < end) {
      const [field, wireType] = this.tag();
      if (field === number && wireType === WireType.LengthDelimited) {
        const messageEnd = this.enter();
        yield messageEnd;
        this.leave(messageEnd);
      } else {
        this.skip(wireType, field);
      }
    }
  }

  /** Returns the rest of a length-delimited field as a view, without copying. */
  part(end: number): Buffer {
    const part = this.#bytes.subarray(this.pos, end);
    this.pos = end;
    return part;
  }

  /** Invalid UTF-8 becomes U+FFFD, because a slightly wrong line is better than none. */
  text(): string {
    return this.until(this.enter(), 'utf8');
  }

  /** Returns the rest of a length-delimited field, up to `end`, as text. */
  until(end: number, encoding: 'utf8' | 'latin1'): string {
    const text = this.#bytes.toString(encoding, this.pos, end);
    this.pos = end;
    return text;
  }

  /** Reads a timestamp in nanoseconds since 1970, and returns it in whole milliseconds. */
  timeMs(): number {
    const nanoseconds = this.#bytes.readBigUInt64LE(this.pos);
    this.pos += 8;
    return Number(nanoseconds / 1_000_000n);
  }
}

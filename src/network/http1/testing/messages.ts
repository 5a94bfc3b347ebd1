import {
  ChunkedBodyDecoder,
  chunkedBodyLengthSentinel,
  HeaderNameMatcher,
  type Http1Limits,
  type HttpHeadParser,
  type HttpParseProblem,
  HttpRequestHeadReader,
  HttpResponseHeadReader,
  httpHeadIncomplete,
  httpHeadInvalid,
  limits,
  untilCloseBodyLengthSentinel,
} from '../index.ts';

const names = new HeaderNameMatcher({ 'x-own': 16 });

/** A message as it was read. */
export interface ParsedHttpMessage {
  /** The parsed properties, such as `method` and `target`. */
  readonly about: Readonly<Record<string, unknown>>;
  /** Name, value and code. */
  readonly fields: readonly (readonly [string, string, number])[];
  body: string;
  trailer: readonly (readonly [string, string, number])[];
}

/** Reads the messages of one connection, heads and bodies, in whatever pieces they come. */
export class HttpMessageCollector {
  /** The messages so far. The last one may be incomplete. */
  readonly messages: ParsedHttpMessage[] = [];
  problem: HttpParseProblem | undefined;
  /** The number of complete messages. */
  whole = 0;
  readonly reader: HttpRequestHeadReader | HttpResponseHeadReader;
  readonly #methods: readonly string[];
  readonly #chunks: ChunkedBodyDecoder;
  /**
   * The remaining body bytes, `chunkedBodyLengthSentinel` or `untilCloseBodyLengthSentinel`; undefined
   * between messages.
   */
  #left: number | undefined;

  /** With `answersTo`, reads the responses to requests with these methods. The last method repeats. */
  constructor(answersTo?: readonly string[], own: Partial<Http1Limits> = {}) {
    const all = { ...limits, ...own };
    this.reader =
      answersTo === undefined
        ? new HttpRequestHeadReader(names, all)
        : new HttpResponseHeadReader(names, all);
    this.#methods = answersTo ?? [''];
    this.#chunks = new ChunkedBodyDecoder(names, all);
  }

  /** Whether all input so far belongs to complete messages. */
  get isBetween(): boolean {
    return this.problem === undefined && this.#left === undefined && !this.reader.head.hasBegun;
  }

  take(bytes: Buffer): void {
    let at = 0;
    while (at < bytes.length && this.problem === undefined) {
      const end = this.#left === undefined ? this.#takeHead(bytes, at) : this.#takeBody(bytes, at);
      if (end === httpHeadInvalid)
        this.problem = this.#left === undefined ? this.reader.problem : this.#chunks.problem;
      if (end < 0) return;
      at = end;
    }
  }

  #takeHead(bytes: Buffer, from: number): number {
    const answered = this.messages.filter(({ about }) => Number(about.status) >= 200).length;
    const method = this.#methods[answered] ?? this.#methods.at(-1) ?? '';
    const end = this.reader.take(bytes, from, method);
    if (end < 0) return end;
    const { head, problem: _, ...about } = this.reader;
    this.messages.push({ about, fields: fieldsOf(head), body: '', trailer: [] });
    this.#left = about.bodyLength;
    if (this.#left === chunkedBodyLengthSentinel) this.#chunks.reset();
    if (this.#left === 0) this.#end();
    return end;
  }

  #takeBody(bytes: Buffer, from: number): number {
    const message = this.messages.at(-1) as ParsedHttpMessage;
    const left = this.#left as number;
    if (left === chunkedBodyLengthSentinel) {
      const end = this.#chunks.take(bytes, from, (data) => {
        message.body += data.toString('latin1');
      });
      if (end < 0) return end;
      message.trailer = fieldsOf(this.#chunks.trailer);
      this.#end();
      return end;
    }
    const end = left === untilCloseBodyLengthSentinel ? bytes.length : Math.min(bytes.length, from + left);
    message.body += bytes.toString('latin1', from, end);
    if (left === untilCloseBodyLengthSentinel) return httpHeadIncomplete;
    this.#left = left - (end - from);
    if (this.#left === 0) this.#end();
    return end;
  }

  #end(): void {
    this.whole++;
    this.#left = undefined;
    this.reader.reset();
  }
}

function fieldsOf(head: HttpHeadParser): [string, string, number][] {
  return Array.from({ length: head.fieldCount }, (_, index) => [
    head.nameAt(index),
    head.valueAt(index),
    head.codeAt(index),
  ]);
}

export interface HttpParseTestOptions {
  readonly answersTo?: readonly string[];
  readonly limits?: Partial<Http1Limits>;
}

/** Parses the pieces and returns a result that can be compared for equality. */
export function parseHttpChunks(pieces: readonly Buffer[], options: HttpParseTestOptions = {}) {
  const stream = new HttpMessageCollector(options.answersTo, options.limits);
  for (const piece of pieces) stream.take(piece);
  const { messages, problem, isBetween } = stream;
  return { messages, problem, isBetween };
}

export type HttpParseTestResult = ReturnType<typeof parseHttpChunks>;

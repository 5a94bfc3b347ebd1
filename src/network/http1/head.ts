import {
  carriageReturn,
  colonByte,
  headerValueCharFlag,
  httpCharFlagsByByte,
  httpTokenCharFlag,
  lineFeed,
  spaceByte,
  startLineCharFlag,
  tabByte,
} from './characters.ts';
import type { HeaderNameMatcher } from './field-names.ts';
import type { Http1Limits } from './limits.ts';
import { badRequestProblem, type HttpParseProblem } from './problem.ts';

/** The result of `take` when it needs more bytes. */
export const httpHeadIncomplete = -1;
/** The result of `take` when the input is invalid. `problem` then says why. */
export const httpHeadInvalid = -2;

/** The element that the parser expects next. */
const phase = {
  start: 0,
  emptyLine: 1,
  line: 2,
  field: 3,
  name: 4,
  space: 5,
  value: 6,
  lineFeed: 7,
  end: 8,
} as const;

/** The initial phase. Only a request may be preceded by an empty line (RFC 9112, 2.2). */
const starts = { request: phase.start, response: phase.line, trailer: phase.field } as const;

/**
 * Parses the start line and headers of a request or response, or a trailer section, as strictly as RFC 9112
 * allows: any leniency lets two parsers disagree on where a message ends. It scans each byte once, however
 * the bytes arrive, and keeps the head as one string with header offsets. One reader is reused for successive
 * messages.
 */
export class HttpHeadParser {
  /** The whole head as Latin-1. It is valid only after `take` has returned the end of the head. */
  text = '';
  /** Length of the first line, without its end. */
  lineLength = 0;
  fieldCount = 0;
  problem: HttpParseProblem | undefined;
  readonly #limits: Http1Limits;
  readonly #names: HeaderNameMatcher;
  /** `stride` numbers per header: the start and end of its name and of its value, and the name's code. */
  readonly #offsets: Int32Array;
  readonly #start: number;
  /** The byte class of the start line. A response's reason phrase may contain any text. */
  readonly #lineClass: number;
  #phase: number;
  #size = 0;
  #emptyLines = 0;

  constructor(names: HeaderNameMatcher, limits: Http1Limits, kind: keyof typeof starts) {
    this.#names = names;
    this.#limits = limits;
    this.#offsets = new Int32Array((limits.fieldsMax + 1) * stride);
    this.#start = starts[kind];
    this.#lineClass = kind === 'response' ? headerValueCharFlag : startLineCharFlag;
    this.#phase = this.#start;
  }

  /** Whether any part of a head has arrived. */
  get hasBegun(): boolean {
    return this.#size > 0;
  }

  reset(): void {
    this.text = '';
    this.lineLength = 0;
    this.fieldCount = 0;
    this.problem = undefined;
    this.#phase = this.#start;
    this.#size = 0;
    this.#emptyLines = 0;
  }

  /**
   * Parses `bytes` starting at `from`. Returns the offset of the head's end, `httpHeadIncomplete` or
   * `httpHeadInvalid`.
   */
  take(bytes: Buffer, from: number): number {
    if (this.problem !== undefined) return httpHeadInvalid;
    const start = this.#phase <= phase.emptyLine ? this.#skipEmptyLines(bytes, from) : from;
    if (start < 0 || start === bytes.length) return start < 0 ? start : httpHeadIncomplete;
    // Bytes beyond the limit are never examined, so that the error does not depend on how input is split.
    const limitAt = start + this.#limits.headBytesMax - this.#size;
    const end = this.#scan(bytes, start, Math.min(limitAt, bytes.length));
    if (end === httpHeadInvalid) return httpHeadInvalid;
    const stop = end === httpHeadIncomplete ? Math.min(limitAt, bytes.length) : end;
    const text = bytes.toString('latin1', start, stop);
    this.text = this.text === '' ? text : this.text + text;
    this.#size += stop - start;
    if (end !== httpHeadIncomplete) this.#recognise();
    else if (stop === limitAt) return this.#refuse(this.#tooLarge());
    return end;
  }

  codeAt(index: number): number {
    return this.#offsets[index * stride + 4] as number;
  }

  nameAt(index: number): string {
    const at = index * stride;
    return this.text.slice(this.#offsets[at], this.#offsets[at + 1]).toLowerCase();
  }

  /** Returns a header's value without surrounding white space. */
  valueAt(index: number): string {
    const at = index * stride;
    return this.text.slice(this.#offsets[at + 2], this.#offsets[at + 3]);
  }

  /** Whether there is a tab in the value or beside it. */
  hasTabAt(index: number): boolean {
    const at = index * stride;
    return this.text.slice(this.#offsets[at + 1], this.#offsets[at + stride]).includes('\t');
  }

  /** Returns the value of the first header with this lower-case name. */
  valueOf(name: string): string | undefined {
    const places = this.#offsets;
    for (let index = 0, at = 0; index < this.fieldCount; index++, at += stride) {
      const length = (places[at + 1] as number) - (places[at] as number);
      if (length === name.length && this.nameAt(index) === name) return this.valueAt(index);
    }
    return undefined;
  }

  /** Returns the header lines, with their line endings, except those whose code is marked in `dropped`. */
  linesWithout(dropped: Uint8Array): string {
    let kept = '';
    let from = this.#offsets[0] as number;
    for (let index = 0; index < this.fieldCount; index++) {
      const at = index * stride;
      if (dropped[this.#offsets[at + 4] as number] === 0) continue;
      const lineStart = this.#offsets[at] as number;
      if (lineStart > from) kept += this.text.slice(from, lineStart);
      from = this.#offsets[at + stride] as number;
    }
    const end = this.#offsets[this.fieldCount * stride] as number;
    return from < end ? kept + this.text.slice(from, end) : kept;
  }

  /** Changes a header's code, for example when Connection names it. */
  recode(index: number, code: number): void {
    this.#offsets[index * stride + 4] = code;
  }

  #recognise(): void {
    const places = this.#offsets;
    const { text } = this;
    for (let at = 0, index = 0; index < this.fieldCount; index++, at += stride) {
      places[at + 4] = this.#names.codeOf(text, places[at] as number, places[at + 1] as number);
    }
  }

  #skipEmptyLines(bytes: Buffer, from: number): number {
    let at = from;
    for (; at < bytes.length; at++) {
      const byte = bytes[at];
      if (this.#phase === phase.emptyLine) {
        if (byte !== lineFeed) return this.#refuse(bareReturn);
        this.#phase = phase.start;
      } else if (byte === carriageReturn) {
        if (++this.#emptyLines > this.#limits.emptyLinesMax) return this.#refuse(emptyLines);
        this.#phase = phase.emptyLine;
      } else {
        this.#phase = phase.line;
        return at;
      }
    }
    return at;
  }

  /**
   * Scans the bytes up to `stop`. Offsets are relative to the head's first byte. The parser's phases are
   * tested in wire order, so a complete head runs through them in sequence, without a `switch`.
   */
  #scan(bytes: Buffer, from: number, stop: number): number {
    const places = this.#offsets;
    const shift = this.#size - from;
    let next = this.#phase;
    let place = this.fieldCount * stride;
    let at = from;
    while (at < stop) {
      if (next === phase.line) {
        at = skip(bytes, at, stop, this.#lineClass);
        if (at === stop) break;
        if (bytes[at] !== carriageReturn) return this.#refuse(badLine(bytes[at] as number));
        this.lineLength = at + shift;
        next = phase.lineFeed;
        if (++at === stop) break;
      }
      if (next === phase.lineFeed) {
        if (bytes[at] !== lineFeed) return this.#refuse(bareReturn);
        next = phase.field;
        if (++at === stop) break;
      }
      if (next === phase.field) {
        const byte = bytes[at] as number;
        places[place] = at + shift;
        if (byte === carriageReturn) {
          next = phase.end;
          if (++at === stop) break;
        } else {
          if (place === places.length - stride) return this.#refuse(this.#tooLarge());
          if (!isTokenByte(byte)) return this.#refuse(badName(byte, true));
          next = phase.name;
        }
      }
      if (next === phase.name) {
        at = skip(bytes, at, stop, httpTokenCharFlag);
        if (at === stop) break;
        if (bytes[at] !== colonByte) return this.#refuse(badName(bytes[at] as number, false));
        places[place + 1] = at + shift;
        next = phase.space;
        if (++at === stop) break;
      }
      if (next === phase.space) {
        while (at < stop && isSpace(bytes[at])) at++;
        if (at === stop) break;
        places[place + 2] = at + shift;
        places[place + 3] = at + shift;
        next = phase.value;
      }
      if (next === phase.value) {
        const start = at;
        at = skip(bytes, at, stop, headerValueCharFlag);
        let last = at;
        while (last > start && isSpace(bytes[last - 1])) last--;
        if (last > start) places[place + 3] = last + shift;
        if (at === stop) break;
        if (bytes[at] !== carriageReturn) return this.#refuse(badValue(bytes[at] as number));
        place += stride;
        next = phase.lineFeed;
        at++;
      }
      if (next === phase.end) {
        if (bytes[at] !== lineFeed) return this.#refuse(bareReturn);
        this.fieldCount = place / stride;
        return at + 1;
      }
    }
    this.fieldCount = place / stride;
    this.#phase = next;
    return httpHeadIncomplete;
  }

  #refuse(problem: HttpParseProblem): typeof httpHeadInvalid {
    this.problem = problem;
    return httpHeadInvalid;
  }

  #tooLarge(): HttpParseProblem {
    const { headBytesMax, fieldsMax } = this.#limits;
    if (this.lineLength === 0 && this.#start === phase.start) {
      if (!this.text.includes(' '))
        return badRequestProblem('The first line has a method that is too long.');
      return { status: 414, message: `The address is too long: ${headBytesMax} bytes are allowed.` };
    }
    const message = `The header is too large: ${headBytesMax} bytes and ${fieldsMax} headers are allowed.`;
    return { status: 431, message };
  }
}

const stride = 5;

const isTokenByte = (byte: number): boolean =>
  ((httpCharFlagsByByte[byte] as number) & httpTokenCharFlag) !== 0;

const isSpace = (byte: number | undefined): boolean => byte === spaceByte || byte === tabByte;

/** Returns the offset of the first byte that is not in the class. */
function skip(bytes: Buffer, from: number, stop: number, wanted: number): number {
  let at = from;
  while (at < stop && ((httpCharFlagsByByte[bytes[at] as number] as number) & wanted) !== 0) at++;
  return at;
}

const bareReturn = badRequestProblem('A line ends with a bare carriage return.');
const emptyLines = badRequestProblem('There are too many empty lines before the request.');

function badLine(byte: number): HttpParseProblem {
  if (byte === lineFeed) return badRequestProblem('The first line ends with a bare line feed.');
  return badRequestProblem('The first line has a character that is not allowed: percent-encode it.');
}

function badName(byte: number, isFirst: boolean): HttpParseProblem {
  if (isFirst && (byte === spaceByte || byte === tabByte)) return badRequestProblem('A header is folded.');
  if (byte === lineFeed || byte === carriageReturn) return badRequestProblem('A header line has no colon.');
  if (byte === spaceByte || byte === tabByte)
    return badRequestProblem('A header has a space before its colon.');
  return badRequestProblem('A header has a name that is not valid.');
}

function badValue(byte: number): HttpParseProblem {
  if (byte === lineFeed) return badRequestProblem('A header line ends with a bare line feed.');
  return badRequestProblem('A header has a control character in its value.');
}

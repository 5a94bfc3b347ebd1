// RESP 2 and 3 (redis.io/docs/latest/develop/reference/protocol-spec). Strings are Latin-1, a character for
// each byte, so that binary values pass unchanged.

export type Value = string | null | readonly Value[];
export type Command = readonly string[];

export interface Frame {
  readonly text: string;
  readonly value: Value;
}

export const ok = '+OK\r\n';

const sizedTypes = '$=!';
const listTypes = '*~>';
const mapType = '%';
const nullType = '_';

export const isError = ({ text }: Frame): boolean => text.startsWith('-');

export const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;

export const encode = (command: Command): string => `*${command.length}\r\n${command.map(bulk).join('')}`;

export const startsRedis = (bytes: Buffer): boolean => /^\*\d+\r\n\$/.test(bytes.toString('latin1', 0, 16));

/** Cuts a stream of bytes into frames. */
export class FrameReader {
  #rest = '';

  read(bytes: Buffer): Frame[] {
    const frames: Frame[] = [];
    this.#rest += bytes.toString('latin1');
    for (let parsed = parse(this.#rest, 0); parsed !== undefined; parsed = parse(this.#rest, 0)) {
      frames.push({ text: this.#rest.slice(0, parsed.end), value: parsed.value });
      this.#rest = this.#rest.slice(parsed.end);
    }
    return frames;
  }
}

/** Returns undefined if the value is incomplete. A line without a type is an inline command. */
function parse(text: string, start: number): { value: Value; end: number } | undefined {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const type = text.charAt(start);
  const line = text.slice(start + 1, lineEnd);
  let end = lineEnd + 2;

  if (/[a-z]/i.test(type)) return { value: (type + line).split(' '), end };
  if (type === nullType) return { value: null, end };
  if (!(sizedTypes + listTypes + mapType).includes(type)) return { value: line, end };

  const size = Number(line);
  if (size < 0) return { value: null, end };
  if (sizedTypes.includes(type)) {
    return end + size + 2 > text.length
      ? undefined
      : { value: text.slice(end, end + size), end: end + size + 2 };
  }

  const value: Value[] = [];
  while (value.length < (type === mapType ? 2 * size : size)) {
    const item = parse(text, end);
    if (item === undefined) return undefined;
    value.push(item.value);
    end = item.end;
  }
  return { value, end };
}

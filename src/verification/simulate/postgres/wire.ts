// The few parts of PostgreSQL's protocol that lockstep needs (postgresql.org/docs/current/protocol.html).

/** A whole message: its type, its length and its content. */
export type Message = Buffer;

export const fromClient = {
  bind: 'B',
  close: 'C',
  execute: 'E',
  flush: 'H',
  parse: 'P',
  query: 'Q',
  sync: 'S',
  terminate: 'X',
} as const;

export const fromServer = {
  authentication: 'R',
  backendKey: 'K',
  commandComplete: 'C',
  dataRow: 'D',
  error: 'E',
  notification: 'A',
  parameterStatus: 'S',
  parseComplete: '1',
  ready: 'Z',
} as const;

export const transactionStatus = { idle: 'I', open: 'T', failed: 'E' } as const;
export type TransactionStatus = (typeof transactionStatus)[keyof typeof transactionStatus];

/** The type and the length. */
export const headerLength = 5;

export const typeOf = (message: Message): string => String.fromCharCode(message[0] ?? 0);

export function message(type: string, content: string | Buffer = ''): Message {
  const bytes = Buffer.concat([Buffer.from(`${type}\0\0\0\0`), Buffer.from(content)]);
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}

export const query = (sql: string): Message => message(fromClient.query, `${sql}\0`);

export const fatalError = (code: string, text: string): Message =>
  message(fromServer.error, `SFATAL\0VFATAL\0C${code}\0M${text}\0\0`);

/** The strings of a message that consists of them. */
export const stringsOf = (bytes: Message, offset = headerLength): string[] =>
  bytes.toString('utf8', offset).split('\0');

const errorFields = { code: 'C', routine: 'R', text: 'M' } as const;

/** A field of the first ErrorResponse. */
export function errorField(
  messages: readonly Message[],
  name: keyof typeof errorFields,
): string | undefined {
  const error = messages.find((each) => typeOf(each) === fromServer.error);
  const field = error && stringsOf(error).find((text) => text.startsWith(errorFields[name]));
  return field?.slice(1);
}

/** The tags of the commands that completed, such as `UPDATE 2`. */
export function commandTags(response: readonly Message[]): string[] {
  const completions = response.filter((each) => typeOf(each) === fromServer.commandComplete);
  return completions.map((each) => stringsOf(each)[0] ?? '');
}

/** Changes the text of a Query or a Parse. Other messages are returned as they are. */
export function mapText(given: Message, change: (sql: string) => string): Message {
  const type = typeOf(given);
  if (type !== fromClient.query && type !== fromClient.parse) return given;

  // A Parse has the statement's name before its text.
  const start = type === fromClient.parse ? given.indexOf(0, headerLength) + 1 : headerLength;
  const end = given.indexOf(0, start);
  const sql = given.toString('utf8', start, end);
  const changed = change(sql);
  if (changed === sql) return given;

  const parts = [given.subarray(headerLength, start), Buffer.from(changed), given.subarray(end)];
  return message(type, Buffer.concat(parts));
}

/** Reads a count and that many values, as in a DataRow or a Bind. */
export function valuesAt(bytes: Message, start: number): (Buffer | null)[] {
  let offset = start + 2;
  return Array.from({ length: bytes.readUInt16BE(start) }, () => {
    const length = bytes.readInt32BE(offset);
    offset += 4 + Math.max(length, 0);
    return length < 0 ? null : bytes.subarray(offset - length, offset);
  });
}

export function parametersOf(bind: Message): (Buffer | null)[] {
  const nameStart = bind.indexOf(0, headerLength) + 1;
  const formatsStart = bind.indexOf(0, nameStart) + 1;
  return valuesAt(bind, formatsStart + 2 + 2 * bind.readUInt16BE(formatsStart));
}

export function dataRow(values: readonly (Buffer | null)[]): Message {
  const count = Buffer.alloc(2);
  count.writeUInt16BE(values.length);

  const parts = values.flatMap((value) => {
    const length = Buffer.alloc(4);
    length.writeInt32BE(value?.length ?? -1);
    return value === null ? [length] : [length, value];
  });
  return message(fromServer.dataRow, Buffer.concat([count, ...parts]));
}

/** Cuts a stream of bytes into messages. */
export class MessageReader {
  #rest: Buffer = Buffer.alloc(0);

  read(bytes: Buffer): Message[] {
    const messages: Message[] = [];
    let rest = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    while (rest.length >= headerLength && rest.length > rest.readUInt32BE(1)) {
      messages.push(rest.subarray(0, rest.readUInt32BE(1) + 1));
      rest = rest.subarray(rest.readUInt32BE(1) + 1);
    }
    this.#rest = rest;
    return messages;
  }
}

// The few parts of PostgreSQL's protocol that lockstep needs (postgresql.org/docs/current/protocol.html).

/** A whole message: its type, its length and its content. */
export type Message = Buffer;

export const typeOf = (message: Message): string => String.fromCharCode(message[0] ?? 0);

export function message(type: string, content: string | Buffer = ''): Message {
  const bytes = Buffer.concat([Buffer.from(`${type}\0\0\0\0`), Buffer.from(content)]);
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}

export const query = (sql: string): Message => message('Q', `${sql}\0`);

/** The strings of a message that consists of them. */
export const stringsOf = (bytes: Message, offset = 5): string[] =>
  bytes.toString('utf8', offset).split('\0');

/** A field of the first ErrorResponse: `C` is its code, `R` its routine and `M` its text. */
export function errorField(messages: readonly Message[], field: string): string | undefined {
  const error = messages.find((each) => typeOf(each) === 'E');
  return (
    error &&
    stringsOf(error)
      .find((text) => text.startsWith(field))
      ?.slice(1)
  );
}

/** Cuts a stream of bytes into messages. */
export class MessageReader {
  #rest: Buffer = Buffer.alloc(0);

  read(bytes: Buffer): Message[] {
    const messages: Message[] = [];
    let rest = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    while (rest.length >= 5 && rest.length > rest.readUInt32BE(1)) {
      messages.push(rest.subarray(0, rest.readUInt32BE(1) + 1));
      rest = rest.subarray(rest.readUInt32BE(1) + 1);
    }
    this.#rest = rest;
    return messages;
  }
}

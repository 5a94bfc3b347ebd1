import { callLinkPreface } from '../../../network/calls/serving/index.ts';
import { linkMagic } from '../../../network/link/index.ts';
import { http2Frames, startsWithHttp2Preface } from '../../virtual-node/index.ts';
import { limits } from '../primitives/limits.ts';

/** A request, a response or other bytes of a connection, as the run's event log shows them. */
export interface LoggedNetworkMessage {
  readonly type: 'request' | 'response';
  /** A label for the exchange, without the parts that vary between runs: `POST /orders`. */
  readonly label: string;
  readonly text: string;
  readonly detail: string;
  /** Background traffic continues while the services are idle, so it is not shown and gets no faults. */
  readonly isBackground: boolean;
  /** Whether these bytes continue the previous message in the same direction. */
  readonly isContinued?: boolean;
}

type Protocol = 'http' | 'link' | 'HTTP/2' | 'WebSocket' | 'TCP';

const background = /^\w+ \/(_holdfast\/(events|coordinator)|health|ready)/;
/** The frame types of `network/link/wire.ts` that carry application data. */
const frames = { message: 17, request: 18, response: 19, streamOpen: 21, streamData: 22, streamEnd: 23 };

/** Splits the bytes of one connection into messages. A process writes a message's head in one event. */
export class ConnectionMessageParser {
  /** Tells the connections of a run apart. */
  readonly number: number;
  #protocol: Protocol | undefined;
  /**
   * The labels of the requests in flight. For the binary link protocol they are keyed by request id; for
   * other protocols only the latest is kept.
   */
  readonly #open = new Map<number, string>();
  /** The streams on which a gateway awaits the head of a response. */
  readonly #forwarded = new Set<number>();

  constructor(number: number) {
    this.number = number;
  }

  /**
   * Whether these bytes are the same in every run of a seed. HTTP/2 frames contain dates, and a WebSocket's
   * key and masks may be truly random.
   */
  isRepeatable(bytes: Buffer): boolean {
    if (this.#protocol !== 'http') return this.#protocol === 'link';
    return !/\r\nsec-websocket-key:/i.test(bytes.toString('latin1'));
  }

  read(bytes: Buffer, isClient: boolean): LoggedNetworkMessage[] {
    this.#protocol ??= protocolOf(bytes);
    if (this.#protocol === 'link') return this.#frames(bytes, isClient);
    if (this.#protocol === 'http')
      return [this.#http(bytes.toString('utf8', 0, limits.bodyLengthMax), isClient)];
    const text = this.#protocol === 'WebSocket' ? webSocketText(bytes) : http2Text(bytes, this.#protocol);
    const label = `a ${this.#protocol} message`.replace('a H', 'an H');
    const type = isClient ? 'request' : 'response';
    return [
      {
        type,
        label,
        text: `${this.#protocol} ${text}`,
        detail: text ?? '',
        isBackground: text === undefined,
      },
    ];
  }

  #http(detail: string, isClient: boolean, id = 0): LoggedNetworkMessage {
    const [, start, body = ''] =
      /^([A-Z]+ \S+|HTTP\/1\.[01] \d+) [\s\S]*?\r\n\r\n([\s\S]*)$/.exec(detail) ?? [];
    const content = (start === undefined ? detail : body).replace(/(^|\r\n)[0-9a-f]+\r\n(\r\n$)?/g, '');
    if (start?.endsWith(' 101')) this.#protocol = 'WebSocket';
    const message = this.#message(id, isClient, start?.replace(/^HTTP\S+ /, ''), content, detail);
    return start === undefined ? { ...message, isContinued: true } : message;
  }

  #frames(bytes: Buffer, isClient: boolean): LoggedNetworkMessage[] {
    const messages: LoggedNetworkMessage[] = [];
    let offset = linkOpeningLengthOf(bytes);
    while (offset + 12 <= bytes.length) {
      const type = bytes[offset + 4];
      const id = bytes.readUInt32BE(offset + 8);
      const start = offset + 12;
      offset = start + bytes.readUInt32BE(offset);
      const forwarded = this.#readForwarded(type, id, bytes.subarray(start, offset), isClient);
      if (forwarded !== undefined) messages.push(forwarded);
      if (type !== frames.message && type !== frames.request && type !== frames.response) continue;
      const text = bytes.toString('utf8', start, offset);
      const lines = text.split('\n');
      const body = lines.at(-1) ?? '';
      if (type === frames.request && /^[A-Z]+ \//.test(text)) {
        messages.push(this.#message(id, true, `${text.split(' ', 1)} ${lines[1]}`, body, body));
      } else if (type === frames.response && this.#open.has(id)) {
        messages.push(this.#message(id, false, text.slice(0, 3), body, body));
      } else {
        const detail = printable(text);
        // Requests of other protocols count as background traffic: the cache's, for example, renew leases
        // constantly.
        messages.push({
          type: 'request',
          label: 'a link message',
          text: `link ${detail}`,
          detail,
          isBackground: type !== frames.message,
        });
      }
    }
    return messages;
  }

  /** Returns the message if the frame begins a request that a gateway forwards, or its response. */
  #readForwarded(
    type: number | undefined,
    id: number,
    payload: Buffer,
    isClient: boolean,
  ): LoggedNetworkMessage | undefined {
    const isResponse = !isClient && (type === frames.streamData || type === frames.streamEnd);
    if (isResponse ? !this.#forwarded.delete(id) : type !== frames.streamOpen) return undefined;
    const text = payload.toString('utf8', 0, limits.bodyLengthMax);
    if (!isResponse) {
      if (!/^[A-Z]+ \/\S* HTTP/.test(text)) return undefined;
      this.#forwarded.add(id);
      return this.#http(text, true, id);
    }
    if (text !== '') return this.#http(text, false, id);
    // The payload of a large frame follows in a separate socket write.
    return this.#message(
      id,
      false,
      undefined,
      type === frames.streamEnd ? 'not executed; use HTTP' : '(large)',
      '',
    );
  }

  #message(
    id: number,
    isRequest: boolean,
    start: string | undefined,
    body: string,
    detail: string,
  ): LoggedNetworkMessage {
    const step =
      isRequest && /^POST \/_holdfast\/participant/.test(start ?? '')
        ? /"phase":"(\w+)"/.exec(body)?.[1]
        : undefined;
    if (isRequest && start !== undefined)
      this.#open.set(id, `${start.split('?', 1)}${step ? ` (${step})` : ''}`);
    const request = this.#open.get(id) ?? '';
    const hasEvents = !isRequest && body.includes('"events":[{');
    return {
      type: isRequest ? 'request' : 'response',
      label: isRequest ? request : hasEvents ? 'events' : `the response to ${request}`,
      text: `${start ?? ''} ${body}`.trim(),
      detail,
      isBackground: background.test(request) && !hasEvents,
    };
  }
}

/** The number of bytes with which a link opens, before its first frame. It is 0 for any other bytes. */
function linkOpeningLengthOf(bytes: Buffer): number {
  let length = 0;
  for (const opening of [callLinkPreface, linkMagic]) {
    if (bytes.subarray(length, length + opening.length).equals(opening)) length += opening.length;
  }
  return length;
}

function protocolOf(bytes: Buffer): Protocol {
  if (linkOpeningLengthOf(bytes) > 0) return 'link';
  if (startsWithHttp2Preface(bytes)) return 'HTTP/2';
  return /^[A-Z]+ (\/|http)/.test(bytes.toString('latin1', 0, 16)) ? 'http' : 'TCP';
}

const printable = (text: string): string => text.replace(/[^\p{L}\p{N}\p{P}\p{Sm}\p{Sc} ]+/gu, ' ').trim();

/** Returns the payloads of the data frames (RFC 9113, 4.1), or undefined if there are none. */
function http2Text(bytes: Buffer, protocol: Protocol): string | undefined {
  if (protocol === 'TCP') return printable(bytes.toString());
  const data = http2Frames(bytes).filter((frame) => frame[3] === 0 && frame.length > 9);
  return data.length === 0
    ? undefined
    : data.map((frame) => printable(frame.toString('utf8', 9))).join('\n');
}

/** Returns the payloads of the data frames (RFC 6455, 5.2), or undefined if there are none. */
function webSocketText(bytes: Buffer): string | undefined {
  const payloads: string[] = [];
  for (let offset = 0; offset + 2 <= bytes.length;) {
    const [first = 0, second = 0] = bytes.subarray(offset);
    const extra = [2, 8][(second & 0x7f) - 126] ?? 0;
    const start = offset + 2 + extra + (second & 0x80 ? 4 : 0);
    if (start > bytes.length) break;
    const length =
      extra === 0
        ? second & 0x7f
        : extra === 2
          ? bytes.readUInt16BE(offset + 2)
          : bytes.readUInt32BE(offset + 6);
    const mask = second & 0x80 ? bytes.subarray(start - 4, start) : [];
    offset = start + length;
    const payload = bytes.subarray(start, offset).map((byte, index) => byte ^ (mask[index % 4] ?? 0));
    if ((first & 0x08) === 0) payloads.push(Buffer.from(payload).toString());
  }
  return payloads.length === 0 ? undefined : payloads.join('\n');
}

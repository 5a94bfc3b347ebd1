import { EventEmitter, once } from 'node:events';
import { WebSocket } from 'ws';

/** The default timeout of a wait, which only catches a hang. */
const hangTimeoutMs = 60_000;

export interface ReceivedFrame {
  readonly type: string;
  readonly message?: string;
  readonly detail?: string;
  readonly seq?: number;
  readonly user_id?: number;
  readonly user_ids?: readonly number[];
  readonly at?: string;
  readonly id?: string;
}

/** A WebSocket client that records what it receives. */
export class RecordingChatClient {
  readonly heard: ReceivedFrame[] = [];
  readonly socket: WebSocket;
  /** Resolves once the socket is open for sending, whether or not the client is authenticated. */
  readonly opened: Promise<void>;
  /** Resolves to the close code. */
  readonly closed: Promise<number>;
  /** Emits `change` after each frame, and when the connection closes. */
  readonly #events = new EventEmitter().setMaxListeners(0);

  constructor(url: string, headers: Readonly<Record<string, string>> = {}) {
    this.socket = new WebSocket(url, { headers });
    this.socket.on('message', (data) => {
      this.heard.push(JSON.parse(String(data)) as ReceivedFrame);
      this.#events.emit('change');
    });
    this.opened = new Promise((resolve) => this.socket.on('open', resolve));
    this.closed = new Promise((resolve) => this.socket.on('close', resolve));
    this.socket.on('close', () => this.#events.emit('change'));
    this.socket.on('error', () => {});
  }

  /** The received messages that have a sequence number. */
  get messages(): readonly ReceivedFrame[] {
    return this.heard.filter(({ type, seq }) => type === 'chat_message' && seq !== undefined);
  }

  get lastSeq(): number {
    return this.messages.at(-1)?.seq ?? 0;
  }

  say(message: string, id?: string): void {
    this.send({ type: 'chat_message', message, id });
  }

  send(frame: object): void {
    this.socket.send(JSON.stringify(frame));
  }

  /** Resolves once a matching frame has arrived. Rejects if the connection closes first. */
  async hears(text: string, withinMs = hangTimeoutMs): Promise<ReceivedFrame> {
    const find = () => this.heard.find(({ message, detail }) => (message ?? detail)?.includes(text));
    return this.#until(find, `"${text}"`, withinMs);
  }

  async reaches(seq: number, withinMs = hangTimeoutMs): Promise<void> {
    await this.#until(() => (this.lastSeq >= seq ? true : undefined), `message ${seq}`, withinMs);
  }

  async #until<T>(find: () => T | undefined, what: string, withinMs: number): Promise<T> {
    const signal = AbortSignal.timeout(withinMs);
    for (;;) {
      const found = find();
      if (found !== undefined) return found;
      if (signal.aborted || this.socket.readyState === WebSocket.CLOSED) {
        throw new Error(`${what} was not heard, only ${JSON.stringify(this.heard.slice(-5))}`);
      }
      await once(this.#events, 'change', { signal }).catch(() => {});
    }
  }

  leave(): Promise<number> {
    this.socket.close();
    return this.closed;
  }
}

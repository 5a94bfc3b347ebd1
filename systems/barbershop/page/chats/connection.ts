import { doublingMs } from 'holdfast/std';
import { limits } from '../foundation/limits.ts';
import { errorCodeOf } from '../foundation/problems.ts';
import { chatApi } from '../session/clients.ts';
import { type ChatServerFrame, closeCodes } from './wire.ts';

export interface ConnectionOptions {
  readonly chatId: number;
  readonly identifier: string;
  /** The last message received. A new connection resumes after it. */
  readonly lastSeq: () => number;
  readonly opened: () => void;
  readonly received: (frame: ChatServerFrame) => void;
  readonly lost: () => void;
  /** Called when the chat no longer exists. */
  readonly ended: () => void;
}

/** A connection to a chat that reconnects until it is closed. */
export class ChatConnection {
  readonly #options: ConnectionOptions;
  #socket: WebSocket | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #failures = 0;
  #isClosed = false;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    addEventListener('online', this.#restart);
    addEventListener('offline', this.#restart);
    void this.#connect();
  }

  get isOpen(): boolean {
    return this.#socket?.readyState === WebSocket.OPEN;
  }

  send(frame: object): void {
    if (this.isOpen) this.#socket?.send(JSON.stringify(frame));
  }

  /** Reconnects immediately, because a dead connection would take minutes to time out. */
  readonly #restart = (): void => {
    this.#failures = 0;
    this.drop();
  };

  drop(): void {
    this.#disconnect();
    this.#options.lost();
    const delayMs = doublingMs(limits.reconnectMs, this.#failures, limits.reconnectMsMax);
    // Jitter keeps clients from reconnecting all at once after an instance fails.
    this.#timer = setTimeout(() => void this.#connect(), delayMs * (0.5 + Math.random() / 2));
    this.#failures += 1;
  }

  close(): void {
    this.#isClosed = true;
    removeEventListener('online', this.#restart);
    removeEventListener('offline', this.#restart);
    this.#disconnect();
  }

  #disconnect(): void {
    clearTimeout(this.#timer);
    this.#socket?.close();
    this.#socket = undefined;
  }

  async #connect(): Promise<void> {
    const { chatId, identifier, lastSeq } = this.#options;
    let ticket: string;
    try {
      ({ ticket } = await chatApi.ticket({ id: `${chatId}` }));
    } catch (error) {
      if (this.#isClosed) return;
      const code = errorCodeOf(error);
      if (code === 'not_found' || code === 'permission_denied') this.#options.ended();
      // Reconnects even if the token was replaced meanwhile. The connection is closed for good only when
      // there is no token.
      else this.drop();
      return;
    }
    if (this.#isClosed || this.#socket !== undefined) return;
    const query = new URLSearchParams({ ticket, after: String(lastSeq()), live: '1' });
    const socket = new WebSocket(
      `${location.origin.replace(/^http/, 'ws')}/chat/chat/${identifier}?${query}`,
    );
    this.#socket = socket;
    socket.onopen = () => this.#options.opened();
    socket.onmessage = ({ data }) => {
      const frame: ChatServerFrame = JSON.parse(data);
      // The reconnect delay is reset only by a normal frame, so that a rejected client keeps backing off.
      if (frame.type !== 'error') this.#failures = 0;
      this.#options.received(frame);
    };
    // A socket that this side has closed still emits `close`, but no `open` or `message`.
    socket.onclose = ({ code }) => {
      if (this.#socket !== socket) return;
      if (code === closeCodes.deleted) this.#options.ended();
      else this.drop();
    };
  }
}

import type { ThrowawayUser } from './throwaway-users.ts';

const reconnectPauseMs = 500;

/**
 * One end of a chat. After a lost connection it asks for the messages after its last one, and resends what
 * was not confirmed. It drops no duplicates itself, so `received` is exactly what the service delivered.
 */
export class ChatMember {
  readonly user: ThrowawayUser;
  /** The id of each message that has arrived, in order. */
  readonly received: string[] = [];
  readonly #url: string;
  /** Tells the replay what this member does. */
  readonly #note: (text: string) => void;
  readonly #unconfirmed = new Set<string>();
  #socket: WebSocket;
  #lastSequence = 0;
  #connectionCount = 0;
  #hasLeft = false;

  constructor(url: string, user: ThrowawayUser, note: (text: string) => void) {
    this.#url = url;
    this.#note = note;
    this.user = user;
    this.#socket = this.#connect();
  }

  get isConnected(): boolean {
    return this.#socket.readyState === WebSocket.OPEN;
  }

  get reconnectionCount(): number {
    return Math.max(0, this.#connectionCount - 1);
  }

  say(id: string): void {
    this.#unconfirmed.add(id);
    if (!this.isConnected) {
      this.#note(`has no connection, and keeps message ${id} for later`);
      return;
    }
    this.#note(`sends message ${id}`);
    this.#socket.send(JSON.stringify({ type: 'chat_message', message: `Message ${id}`, id }));
  }

  leave(): void {
    this.#hasLeft = true;
    this.#socket.close();
  }

  #connect(): WebSocket {
    const wanted = this.#lastSequence === 0 ? 'all messages' : `the messages after ${this.#lastSequence}`;
    this.#note(`opens a WebSocket, and asks for ${wanted}`);
    const socket = new WebSocket(`${this.#url}?after=${this.#lastSequence}`, {
      headers: this.user.headers,
    });

    socket.onopen = () => {
      this.#connectionCount += 1;
      for (const id of this.#unconfirmed) this.say(id);
    };
    socket.onmessage = ({ data }) => {
      const { seq, id }: { seq?: number; id?: string } = JSON.parse(String(data));
      if (seq === undefined || id === undefined) return;
      this.#lastSequence = seq;
      this.received.push(id);
      const isOwn = this.#unconfirmed.delete(id);
      this.#note(isOwn ? `gets the confirmation of message ${id}` : `receives message ${id}`);
    };
    socket.onclose = () => {
      if (!this.#hasLeft) this.#note('loses the connection');
      setTimeout(() => {
        if (!this.#hasLeft) this.#socket = this.#connect();
      }, reconnectPauseMs);
    };
    return socket;
  }
}

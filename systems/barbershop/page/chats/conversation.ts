import { problemMessage } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { ObservableStore } from '../foundation/store.ts';
import { chatApi } from '../session/clients.ts';
import {
  addUnsentMessage,
  markMessageRejected,
  removeUnsentMessage,
  type UnsentMessage,
  unsentMessagesOf,
} from '../session/outbox.ts';
import { sessionStore } from '../session/session.ts';
import { ChatConnection } from './connection.ts';
import {
  type Chat,
  type ChatServerFrame,
  firstNameWithLastInitial,
  type Message,
  parseMessageFrame,
} from './wire.ts';

export interface ConversationState {
  /** The loaded messages in order, without gaps. */
  readonly messages: readonly Message[];
  /** There may be messages before the first one. */
  readonly hasOlder: boolean;
  readonly state: 'loading' | 'failed' | 'connecting' | 'open' | 'lost' | 'ended';
  /** Whether the other member is present or typing, and the last message that they have read. */
  readonly isThere: boolean;
  readonly isTyping: boolean;
  readonly readSeq: number;
}

const initial: ConversationState = {
  messages: [],
  hasOlder: false,
  state: 'loading',
  isThere: false,
  isTyping: false,
  readSeq: 0,
};

/** The state of one chat: its history, live messages and unsent messages. */
export class Conversation {
  readonly talk: ObservableStore<ConversationState> = new ObservableStore(initial);
  readonly #chat: Chat;
  readonly #userId = sessionStore.value?.userId;
  /** The members' names as they appear in messages. */
  readonly #names: string[];
  #connection: ChatConnection | undefined;
  #isLoadingOlder = false;
  #isClosed = false;
  #typedAtMs = 0;
  readonly #timers: {
    [Name in 'load' | 'lost' | 'typing' | 'receipt' | 'delivery']?:
      | ReturnType<typeof setTimeout>
      | undefined;
  } = {};

  constructor(chat: Chat) {
    this.#chat = chat;
    const { firstName = '', lastName = '' } = sessionStore.value ?? {};
    this.#names = [firstNameWithLastInitial(firstName, lastName)];
    if (chat.with !== null)
      this.#names.push(firstNameWithLastInitial(chat.with.first_name, chat.with.last_name));
    void this.load();
  }

  /** Loads the latest messages, then subscribes to new ones. */
  async load(): Promise<void> {
    clearTimeout(this.#timers.load);
    this.#change({ state: 'loading' });
    try {
      const messages = await this.#history();
      if (this.#isClosed) return;
      this.#change({ messages, hasOlder: messages.length === limits.historyCount, state: 'connecting' });
    } catch {
      if (this.#isClosed) return;
      this.#change({ state: 'failed' });
      this.#timers.load = setTimeout(() => void this.load(), limits.reconnectMsMax);
      return;
    }
    this.#connection = new ChatConnection({
      chatId: this.#chat.id,
      identifier: this.#chat.identifier,
      lastSeq: () => this.#lastSeq,
      opened: () => this.#opened(),
      received: (frame) => this.#onFrame(frame),
      lost: () => this.#lost(),
      ended: () => this.#change({ state: 'ended' }),
    });
  }

  async loadOlder(): Promise<void> {
    const [first] = this.talk.value.messages;
    if (first === undefined || this.#isLoadingOlder || !this.talk.value.hasOlder) return;
    this.#isLoadingOlder = true;
    try {
      const older = await this.#history(first.seq);
      const messages = [...older, ...this.talk.value.messages];
      this.#change({ messages, hasOlder: older.length === limits.historyCount });
    } catch {
      // A failure is ignored, because the older messages are requested again if the user keeps scrolling.
    } finally {
      this.#isLoadingOlder = false;
    }
  }

  say(text: string): void {
    this.#send(addUnsentMessage(this.#chat.id, text));
  }

  sayAgain({ id }: UnsentMessage): void {
    markMessageRejected(id, undefined);
    this.#sendWaiting();
  }

  /** Called when the local user types. */
  notifyTyping(): void {
    const nowMs = Date.now();
    if (nowMs - this.#typedAtMs < limits.typingEveryMs) return;
    this.#typedAtMs = nowMs;
    this.#connection?.send({ type: 'typing' });
  }

  /** Marks all loaded messages as read. */
  markRead(): void {
    if (this.#lastSeq > 0) this.#connection?.send({ type: 'read', seq: this.#lastSeq });
  }

  /**
   * Records that messages up to `seq` exist. If the connection does not deliver them in time, it is
   * considered dead and replaced.
   */
  expects(seq: number): void {
    const known = this.#lastSeq;
    if (seq <= known || this.#timers.delivery !== undefined) return;
    this.#timers.delivery = setTimeout(() => {
      this.#timers.delivery = undefined;
      if (this.#lastSeq === known && this.#connection?.isOpen) this.#connection.drop();
    }, limits.receiptMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
    for (const timer of Object.values(this.#timers)) clearTimeout(timer);
  }

  get #lastSeq(): number {
    return this.talk.value.messages.at(-1)?.seq ?? 0;
  }

  #history(before?: number): Promise<readonly Message[]> {
    const query = { id: `${this.#chat.id}`, limit: `${limits.historyCount}` };
    return chatApi.messages(before === undefined ? query : { ...query, before: `${before}` });
  }

  #change(change: Partial<ConversationState>): void {
    this.talk.set({ ...this.talk.value, ...change });
  }

  #opened(): void {
    clearTimeout(this.#timers.lost);
    this.#timers.lost = undefined;
    this.#change({ state: 'open' });
    this.#sendWaiting();
  }

  /** A disconnect is shown only if it lasts: most connections are back before a notice could be read. */
  #lost(): void {
    clearTimeout(this.#timers.receipt);
    this.#timers.lost ??= setTimeout(() => {
      this.#change({ state: 'lost', isThere: false, isTyping: false });
    }, limits.lostMs);
  }

  #sendWaiting(): void {
    for (const waiting of unsentMessagesOf(this.#chat.id)) this.#send(waiting);
  }

  #send({ id, text }: UnsentMessage): void {
    this.#typedAtMs = 0;
    if (this.#connection?.isOpen !== true) return;
    this.#connection.send({ type: 'chat_message', message: text, id });
    clearTimeout(this.#timers.receipt);
    this.#timers.receipt = setTimeout(() => {
      if (unsentMessagesOf(this.#chat.id).some((waiting) => waiting.id === id)) this.#connection?.drop();
    }, limits.receiptMs);
  }

  #onFrame(frame: ChatServerFrame): void {
    const isOther = 'user_id' in frame && frame.user_id !== this.#userId;
    if (frame.type === 'chat_message' && frame.seq !== undefined) this.#onMessage(frame);
    else if (frame.type === 'error' && frame.id !== undefined)
      markMessageRejected(frame.id, problemMessage(frame.detail, frame.details));
    else if (frame.type === 'presence') {
      this.#change({ isThere: frame.user_ids.some((id) => id !== this.#userId) });
    } else if (frame.type === 'typing' && isOther) {
      clearTimeout(this.#timers.typing);
      this.#timers.typing = setTimeout(() => this.#change({ isTyping: false }), limits.typingMs);
      this.#change({ isTyping: true });
    } else if (frame.type === 'read' && isOther) {
      this.#change({ readSeq: Math.max(frame.seq, this.talk.value.readSeq) });
    }
  }

  #onMessage(frame: ChatServerFrame & { type: 'chat_message' }): void {
    const message = parseMessageFrame(frame, this.#names);
    if (message.seq <= this.#lastSeq) return;
    const isOther = message.user_id !== this.#userId;
    this.#change({
      messages: [...this.talk.value.messages, message],
      // A reply implies that the earlier messages were read.
      ...(isOther ? { isTyping: false, readSeq: message.seq } : {}),
    });
    if (!isOther) removeUnsentMessage(message.id);
  }
}

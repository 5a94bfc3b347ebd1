import { HoldfastError, isOutcomeUnknown } from 'holdfast';
import type { Clock } from 'holdfast/host';
import { limits } from './limits.ts';
import {
  chatIdsOf,
  type Message,
  type MessageRepository,
  type PostedMessage,
  type StoreMessageOutcome,
} from './messages.ts';
import { MessageBatchDelay } from './pace.ts';

interface Waiting {
  readonly post: PostedMessage;
  readonly settle: (verdict: StoreMessageOutcome) => void;
  readonly fail: (error: unknown) => void;
}

/**
 * Called after messages are stored. An empty list means that the chat may have new messages, which must be
 * read from the database.
 */
export type MessagesStoredCallback = (chatId: number, messages: readonly Message[]) => void;

/**
 * Batches messages into the database (group commit). Those that arrive during a write share the next
 * transaction, so batches grow with the load. Only under a high load does a message wait for a timer.
 */
export class MessageWriteBatcher {
  readonly #messages: MessageRepository;
  /** Called for each chat with new messages, once per stored batch. */
  readonly #onStored: MessagesStoredCallback;
  readonly #pace: MessageBatchDelay;
  readonly #waiting: Waiting[] = [];
  /** The write loop, which runs while messages are waiting. */
  #storing: Promise<void> | undefined;
  /**
   * The messages that wait for the outcome of an account deletion, by chat. Other chats continue meanwhile.
   */
  readonly #held = new Map<number, Waiting[]>();

  constructor(messages: MessageRepository, clock: Clock, onStored: MessagesStoredCallback) {
    this.#messages = messages;
    this.#pace = new MessageBatchDelay(clock);
    this.#onStored = onStored;
  }

  /** Stores a message and resolves when it is durable. Calls resolve in arrival order. */
  post(post: PostedMessage): Promise<StoreMessageOutcome> {
    if (this.#waiting.length >= limits.messagesWaitingMax) {
      const text = 'Too many messages wait to be stored: try again in a moment.';
      return Promise.reject(new HoldfastError('resource_exhausted', text));
    }

    this.#pace.arrived();
    return new Promise((settle, fail) => {
      this.#waiting.push({ post, settle, fail });
      this.#storing ??= this.#storeAll();
    });
  }

  /** Resolves when all waiting messages have been handled. */
  async close(): Promise<void> {
    await this.#storing;
  }

  async #storeAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      await this.#pace.nextWrite(this.#waiting.length);
      await this.#store(this.#nextBatch());
    }
    this.#storing = undefined;
  }

  /** `unknown` is the error of an earlier attempt that may have stored the batch. */
  async #store(batch: readonly Waiting[], unknown?: unknown): Promise<void> {
    const stored = new Map<number, Message[]>();
    try {
      const verdicts = await this.#messages.store(batch.map(({ post }) => post));
      for (const [index, waiting] of batch.entries()) {
        const { post, settle } = waiting;
        const verdict = verdicts[index] as StoreMessageOutcome;
        if (verdict.kind === 'locked') this.#hold(waiting, verdict.unlocked);
        else settle(verdict);
        if (verdict.kind !== 'stored') continue;
        const ofChat = stored.get(post.chatId);
        if (ofChat === undefined) stored.set(post.chatId, [verdict.message]);
        else ofChat.push(verdict.message);
      }
    } catch (error) {
      if (unknown === undefined && isOutcomeUnknown(error)) return this.#resolve(batch, error);
      for (const { fail } of batch) fail(unknown ?? error);
      return;
    }
    // Yield so that callers that already have a result run first, which keeps acknowledgements in message
    // order.
    await Promise.resolve();
    for (const [chatId, messages] of stored) this.#onStored(chatId, messages);
  }

  #hold(waiting: Waiting, unlocked: () => Promise<void>): void {
    const { chatId } = waiting.post;
    const isFirst = !this.#held.has(chatId);
    const held = this.#held.get(chatId) ?? [];
    this.#held.set(chatId, held);
    held.push(waiting);
    if (!isFirst) return;
    const resume = (): void => {
      this.#held.delete(chatId);
      this.#waiting.unshift(...held);
      this.#storing ??= this.#storeAll();
    };
    unlocked().then(resume, (error: unknown) => {
      this.#held.delete(chatId);
      for (const { fail } of held) fail(error);
    });
  }

  /**
   * Takes the next batch. If a chat is waiting for a deletion's outcome, its new messages are queued behind
   * the waiting ones, to keep their order.
   */
  #nextBatch(): Waiting[] {
    return this.#waiting.splice(0, limits.messagesStoredMax).filter((waiting) => {
      const held = this.#held.get(waiting.post.chatId);
      held?.push(waiting);
      return held === undefined;
    });
  }

  /**
   * Handles a batch whose outcome is unknown. A message with a client id can safely be stored again. The
   * sender of a message without an id is told that the outcome is unknown.
   */
  async #resolve(batch: readonly Waiting[], unknown: unknown): Promise<void> {
    for (const { post, fail } of batch) if (post.clientId === undefined) fail(unknown);
    await this.#store(
      batch.filter(({ post }) => post.clientId !== undefined),
      unknown,
    );
    for (const chatId of chatIdsOf(batch.map(({ post }) => post))) this.#onStored(chatId, []);
  }
}

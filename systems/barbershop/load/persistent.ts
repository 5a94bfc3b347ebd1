import { setTimeout } from 'node:timers/promises';
import type { Chatter } from './chatter.ts';

/** The maximum delay before a reconnect, which doubles after each failure. */
const comeBackMs = 50;
const comeBackMsMax = 2_000;

/** Sends a number of messages, retrying each across reconnects until it is acknowledged. */
export class Persistent {
  readonly #next: (seq: number) => Chatter;
  readonly heard: Chatter[] = [];
  #inVain = 0;
  #givenUp: Error | undefined;

  constructor(first: Chatter, next: (seq: number) => Chatter) {
    this.heard.push(first);
    this.#next = next;
  }

  get messages() {
    return this.heard.flatMap(({ messages }) => messages);
  }

  async say(name: string, count: number, onAcknowledged = async (_count: number) => {}): Promise<void> {
    for (let index = 0; index < count; index++) {
      await this.sayOnce(`${name}-${index}`);
      await onAcknowledged(index + 1);
    }
  }

  /** Resends `id` until it is acknowledged, and so stored once. Resolves to its position in the chat. */
  async sayOnce(id: string, timeoutMs?: number): Promise<number> {
    for (;;) {
      const now = this.heard.at(-1) as Chatter;
      await Promise.race([now.opened, now.closed]);
      if (now.socket.readyState === now.socket.OPEN) now.say(`${id}.`, id);
      const receipt = await now.hears(`${id}.`, timeoutMs).catch(() => undefined);
      if (receipt?.seq !== undefined) return receipt.seq;
      // An instance that hangs would never close it.
      now.socket.terminate();
      await now.closed;
      await this.#comeBack();
    }
  }

  /** Receives all messages up to this one, across reconnects. */
  async hearsUpTo(seq: number): Promise<void> {
    while ((this.messages.at(-1)?.seq ?? 0) < seq) {
      const now = this.heard.at(-1) as Chatter;
      const end = await Promise.race([now.closed, now.reaches(seq)]);
      if (end !== undefined) await this.#comeBack();
    }
  }

  /** Disconnects permanently. All pending waits reject with `why`. */
  giveUp(why: Error): void {
    this.#givenUp = why;
    this.heard.at(-1)?.socket.terminate();
  }

  /** Many clients that reconnect at once must not keep a restarting server from becoming ready. */
  async #comeBack(): Promise<void> {
    const wasIn = this.heard.at(-1)?.heard.some(({ type }) => type === 'chat_message');
    this.#inVain = wasIn === true ? 0 : this.#inVain + 1;
    await setTimeout(Math.random() * Math.min(comeBackMsMax, comeBackMs * 2 ** this.#inVain));
    if (this.#givenUp !== undefined) throw this.#givenUp;
    const next = this.#next(this.messages.at(-1)?.seq ?? 0);
    this.heard.push(next);
    await Promise.race([next.opened, next.closed]);
  }
}

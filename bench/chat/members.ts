import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';

/** The protocol that members use. */
export type ChatProtocol = 'socket.io' | 'holdfast';

/** A member's URL and credentials. */
export interface ChatMemberLogin {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The members to connect, by room. */
export interface ChatConnectionPlan {
  readonly dialect: ChatProtocol;
  readonly rooms: readonly (readonly ChatMemberLogin[])[];
}

export interface ChatLoadOptions {
  /** The total number of messages per second that the chat clients send. */
  readonly perS: number;
  readonly forMs: number;
}

export interface ChatDeliveryStats {
  /** The actual number of deliveries, and the number expected without loss. */
  readonly deliveries: number;
  readonly expected: number;
  /** Latency from a message's due time to its delivery. */
  readonly p50Ms: number;
  readonly p99Ms: number;
}

/** Connected members of many rooms, in a process of their own. */
export class ChatMembersProcess {
  readonly #child: ChildProcess;
  /** Rejects when the process has ended. */
  readonly #ended: Promise<never>;

  /** Resolves when all chat clients have joined their rooms. */
  static async enter(entrance: ChatConnectionPlan): Promise<ChatMembersProcess> {
    const members = new ChatMembersProcess(fork(path.join(import.meta.dirname, 'members-process.ts')));
    await members.#ask(entrance);
    return members;
  }

  private constructor(child: ChildProcess) {
    this.#child = child;
    this.#ended = once(child, 'exit').then(() => Promise.reject(new Error('The members have ended.')));
    this.#ended.catch(() => {});
  }

  async talk(run: ChatLoadOptions): Promise<ChatDeliveryStats> {
    const heard = (await this.#ask(run)) as ChatDeliveryStats;
    if (heard.deliveries === heard.expected) return heard;
    throw new Error(`Of ${heard.expected} deliveries ${heard.deliveries} came.`);
  }

  async leave(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#ended.catch(() => {});
  }

  async #ask(what: object): Promise<unknown> {
    this.#child.send(what);
    const [answer] = await Promise.race([once(this.#child, 'message'), this.#ended]);
    return answer;
  }
}

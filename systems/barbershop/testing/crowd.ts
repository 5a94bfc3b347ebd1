import { LoadTestUserFactory, urlsBehindGateway } from '../load/guests.ts';
import { ChatClients } from '../load/talk.ts';
import type { BarbershopUnderTest } from './barbershop.ts';

export interface ChatLoadTestSize {
  /** The number of customer and employee pairs, and the chats per pair. */
  readonly pairs: number;
  readonly chatsEach: number;
  /** Connections per member and chat. */
  readonly connectionsEach: number;
  /** Each connection's pause between an acknowledgement and its next message. */
  readonly restMs: number;
}

const receiptMs = 10_000;

/** Many users who chat concurrently, each over several connections. */
export class ConcurrentChatUsers {
  readonly #talks: ChatClients[] = [];
  #acknowledged = 0;
  #awaited: { readonly count: number; readonly resolve: () => void } | undefined;

  static async gather(
    { gateway }: Pick<BarbershopUnderTest, 'gateway'>,
    size: ChatLoadTestSize,
  ): Promise<ConcurrentChatUsers> {
    const { pairs, chatsEach, connectionsEach, restMs } = size;
    const guests = new LoadTestUserFactory(urlsBehindGateway(`http://${gateway}`));
    const crowd = new ConcurrentChatUsers();
    const onSent = (): void => crowd.#said();
    // Sign up sequentially, because password hashing is deliberately slow.
    for (let pair = 0; pair < pairs; pair++) {
      const customer = await guests.join(`crowd-c${pair}`, 'customer');
      const employee = await guests.join(`crowd-e${pair}`, 'employee');
      for (let chat = 0; chat < chatsEach; chat++) {
        const url = await guests.startChat(customer, employee);
        const members = [customer, employee];
        crowd.#talks.push(
          new ChatClients({ url, guests: members, connectionsEach, restMs, receiptMs, onSent }),
        );
      }
    }
    return crowd;
  }

  /** Messages that were acknowledged so far. */
  get acknowledged(): number {
    return this.#acknowledged;
  }

  /** Resolves when `more` further messages are acknowledged. */
  says(more: number): Promise<void> {
    return new Promise((resolve) => {
      this.#awaited = { count: this.#acknowledged + more, resolve };
    });
  }

  /** Waits until every client has received every message, and resolves to the violations found. */
  async leave(): Promise<readonly string[]> {
    const flaws = await Promise.all(this.#talks.map((talk) => talk.finish()));
    return flaws.flatMap(({ lostOrDoubled, unequal }) => [...lostOrDoubled, ...unequal]);
  }

  #said(): void {
    this.#acknowledged += 1;
    if (this.#acknowledged === this.#awaited?.count) this.#awaited.resolve();
  }
}

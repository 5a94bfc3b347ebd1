import { setTimeout } from 'node:timers/promises';
import type { ExperimentContext, RunningInstance } from 'holdfast/topology';
import { ChatMember } from './chat-member.ts';
import { sendToShop, type ThrowawayUsers } from './throwaway-users.ts';

const typingPauseMs = 300;

export async function socketCountAt(
  instance: RunningInstance,
  context: ExperimentContext,
): Promise<number | undefined> {
  const [reading] = await context.readMetric(instance, 'holdfast_websocket_connections');
  return reading?.value;
}

/** A chat in which a throwaway customer sends numbered messages to a throwaway barber. */
export class Conversation {
  readonly customer: ChatMember;
  readonly barber: ChatMember;
  readonly #context: ExperimentContext;
  #sentCount = 0;

  static async start(users: ThrowawayUsers, context: ExperimentContext): Promise<Conversation> {
    const counts = await Promise.all(
      context.instancesOf('chat').map((each) => socketCountAt(each, context)),
    );
    if (counts.every((count) => count === undefined)) {
      throw new Error('No instance of chat responds. Press "Start chat again" first.');
    }

    const customer = await users.create('Kim', 'customer');
    const barber = await users.create('Lee', 'employee');
    const path = `/chat/chats/start?employee_id=${barber.id}`;
    const { connect_url: url } = await sendToShop<{ connect_url: string }>(context, 'POST', path, {
      headers: customer.headers,
    });
    return new Conversation(new ChatMember(url, customer), new ChatMember(url, barber), context);
  }

  private constructor(customer: ChatMember, barber: ChatMember, context: ExperimentContext) {
    this.customer = customer;
    this.barber = barber;
    this.#context = context;
  }

  get sentCount(): number {
    return this.#sentCount;
  }

  async type(count: number): Promise<void> {
    for (let typed = 0; typed < count; typed++) {
      this.#sentCount += 1;
      this.customer.say(String(this.#sentCount));
      await setTimeout(typingPauseMs);
    }
  }

  /** Resolves to a sentence on what has arrived, once the last message has. */
  async delivery(): Promise<string> {
    const { received } = this.barber;
    await this.#context.waitFor('the last message', async () => received.includes(String(this.#sentCount)));

    const distinctCount = new Set(received).size;
    const lost = this.#sentCount - distinctCount;
    const repeated = received.length - distinctCount;
    const counts = `Kim sent ${this.#sentCount} and Lee received ${received.length}`;
    return `${counts}: ${lost} lost, ${repeated} repeated.`;
  }

  /** Unless other users chat too, the instance with the most WebSockets serves one member or both. */
  busiestInstance(): Promise<RunningInstance> {
    const instances = this.#context.instancesOf('chat');
    return this.#context.waitFor('the chat to connect', async () => {
      const counts = await Promise.all(
        instances.map(async (each) => (await socketCountAt(each, this.#context)) ?? 0),
      );
      const most = Math.max(...counts);
      return most > 0 && instances[counts.indexOf(most)];
    });
  }

  end(): void {
    this.customer.leave();
    this.barber.leave();
  }
}

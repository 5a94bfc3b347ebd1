import { setTimeout } from 'node:timers/promises';
import type { ExperimentContext, RunningInstance, StepObservation } from 'holdfast/topology';
import { ChatMember } from './chat-member.ts';
import { sendToShop, type ThrowawayUsers } from './throwaway-users.ts';

const typingPauseMs = 300;
const waitMaxMs = 15_000;

export async function socketCountAt(
  instance: RunningInstance,
  context: ExperimentContext,
): Promise<number | undefined> {
  const [reading] = await context.readMetric(instance, 'holdfast_websocket_connections');
  return reading?.value;
}

export async function runningChatCount(context: ExperimentContext): Promise<number> {
  const counts = await Promise.all(context.instancesOf('chat').map((each) => socketCountAt(each, context)));
  return counts.filter((count) => count !== undefined).length;
}

/** A chat in which a throwaway customer sends numbered messages to a throwaway barber. */
export class Conversation {
  readonly customer: ChatMember;
  readonly barber: ChatMember;
  readonly #context: ExperimentContext;
  #sentCount = 0;

  static async start(users: ThrowawayUsers, context: ExperimentContext): Promise<Conversation> {
    if ((await runningChatCount(context)) === 0) throw new Error('No instance of chat responds.');

    const customer = await users.create('Kim', 'customer');
    const barber = await users.create('Lee', 'employee');
    const path = `/chat/chats/start?employee_id=${barber.id}`;
    const { connect_url: url } = await sendToShop<{ connect_url: string }>(context, 'POST', path, {
      headers: customer.headers,
      from: 'Kim',
    });
    return new Conversation(
      new ChatMember(url, customer, (text) => context.note('Kim', text)),
      new ChatMember(url, barber, (text) => context.note('Lee', text)),
      context,
    );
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

  /** Waits for the last message, and checks that each has arrived once and in order. */
  async delivery(): Promise<StepObservation> {
    const members = [this.customer, this.barber];
    const haveLast = async (): Promise<boolean> =>
      members.every(({ received }) => received.includes(String(this.#sentCount)));
    await this.#context.waitFor('the last message', haveLast, waitMaxMs);

    // The sender gets its own messages too.
    const all = members.flatMap(({ received }) => received);
    const distinctCount = members.reduce((sum, { received }) => sum + new Set(received).size, 0);
    const lost = members.length * this.#sentCount - distinctCount;
    const counts = `Kim sent ${this.#sentCount} and Lee received ${this.barber.received.length}`;
    return {
      text: `${counts}: ${lost} lost, ${all.length - distinctCount} repeated.`,
      isAsExpected: members.every(({ received }) =>
        received.every((id, index) => id === String(index + 1)),
      ),
    };
  }

  /** Unless other users chat too, the instance with the most WebSockets serves one member or both. */
  busiestInstance(): Promise<RunningInstance> {
    const instances = this.#context.instancesOf('chat');
    return this.#context.waitFor(
      'the chat to connect',
      async () => {
        const counts = await Promise.all(
          instances.map(async (each) => (await socketCountAt(each, this.#context)) ?? 0),
        );
        const most = Math.max(...counts);
        return most > 0 && instances[counts.indexOf(most)];
      },
      waitMaxMs,
    );
  }

  end(): void {
    this.customer.leave();
    this.barber.leave();
  }
}

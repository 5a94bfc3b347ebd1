import type {
  Experiment,
  ExperimentContext,
  ExperimentPicture,
  ExperimentStep,
  PictureBox,
} from 'holdfast/topology';
import { Conversation, socketCountAt } from './conversation.ts';
import { Deletion, graceS } from './deletion.ts';
import { sendToShop, ThrowawayUsers } from './throwaway-users.ts';

const shownMessages = 12;

/** Kills instances of chat during a conversation, and during the deletion of one of its members. */
export class BarbershopExperiment implements Experiment {
  readonly controls: Experiment['controls'];
  readonly #context: ExperimentContext;
  readonly #users: ThrowawayUsers;
  #conversation: Conversation | undefined;
  /** The deletion of the conversation's customer. */
  #deletion: Deletion | undefined;
  /** The instance that responded to each of the last status requests. */
  #responders: string[] = [];

  readonly steps: readonly ExperimentStep[] = [
    {
      label: 'Send six requests',
      expectation: 'The gateway gives them to the instances of chat in turn. That is round-robin.',
      run: () => this.#sendStatusRequests(),
    },
    {
      label: 'Start a chat',
      expectation: 'Two throwaway users sign up. Kim sends Lee three numbered messages over a WebSocket.',
      run: () => this.#chat(3),
    },
    {
      label: 'Kill an instance while Kim types',
      expectation: 'Its users reconnect to another instance. Lee still gets each message once, in order.',
      run: () => this.#killDuringChat(),
    },
    {
      label: 'Delete Kim, and kill chat halfway',
      expectation:
        `The deletion is a transaction in steps (a saga) across three services. In its ${graceS} s grace ` +
        'period every chat instance dies, so it must retry the step that erases the chats.',
      run: () => this.#killDuringDeletion(),
    },
    {
      label: 'Start chat again',
      expectation:
        'At its next retry, within half a minute, the transaction goes on where it stood and commits. ' +
        'Kim can no longer sign in.',
      run: () => this.#finishDeletion(),
    },
  ];

  constructor(context: ExperimentContext) {
    this.#context = context;
    this.#users = new ThrowawayUsers(context);

    const instances = [...context.instancesOf('chat'), ...context.instancesOf('gateway')];
    const onEach = (action: 'kill' | 'start', result: string): Experiment['controls'][string] =>
      instances.map(({ name }) => ({
        label: name,
        run: () => context.act(action, name).then(() => `${name} ${result}.`),
      }));
    this.controls = {
      Send: [
        { label: 'Six requests', run: () => this.#sendStatusRequests() },
        { label: 'A message', run: () => this.#chat(1) },
        { label: "Kim's deletion", run: () => this.#startDeletion().then(() => 'The deletion has begun.') },
      ],
      Kill: onEach('kill', 'is down'),
      Start: onEach('start', 'runs'),
    };
  }

  async observe(): Promise<ExperimentPicture> {
    const members = this.#memberBoxes();
    const instances = await Promise.all(
      this.#context.instancesOf('chat').map(async (instance): Promise<PictureBox> => {
        const sockets = await socketCountAt(instance, this.#context);
        const requests = this.#responders.flatMap((name, index) =>
          name === instance.name ? `${index + 1}` : [],
        );
        return {
          name: instance.name,
          facts: sockets === undefined ? {} : { requests, WebSockets: sockets },
        };
      }),
    );

    return {
      rows: [members, [{ name: 'gateway' }], instances],
      links: [...members, ...instances].map(({ name }) => ({ from: 'gateway', to: name })),
      caption:
        'The instances of chat share one database. The services for accounts and bookings are not drawn.',
      lists: { "The steps of Kim's deletion": (await this.#deletion?.lines()) ?? [] },
    };
  }

  async close(): Promise<void> {
    this.#conversation?.end();
    await this.#users.removeAll();
  }

  #memberBoxes(): PictureBox[] {
    const { customer, barber, sentCount = 0 } = this.#conversation ?? {};
    return [
      {
        name: 'Kim, a customer',
        facts: customer && { reconnections: customer.reconnectionCount, sent: sentCount },
      },
      {
        name: 'Lee, a barber',
        facts: barber && {
          reconnections: barber.reconnectionCount,
          received: barber.received.slice(-shownMessages),
        },
      },
    ];
  }

  async #sendStatusRequests(): Promise<string> {
    const instances = this.#context.instancesOf('chat');
    this.#responders = [];

    while (this.#responders.length < 6) {
      const { message } = await sendToShop<{ message: string }>(
        this.#context,
        'GET',
        '/chat/utilities/status',
      );
      const responder = instances.find(({ address }) => message.includes(`:${new URL(address).port} `));
      this.#responders.push(responder?.name ?? 'another instance');
    }
    return `They went to ${this.#responders.join(', ')}.`;
  }

  /** After a deletion, the next conversation has new users. */
  async #openConversation(): Promise<Conversation> {
    if (this.#conversation === undefined || this.#deletion !== undefined) {
      this.#conversation = await Conversation.start(this.#users, this.#context);
      this.#deletion = undefined;
    }
    return this.#conversation;
  }

  async #chat(messageCount: number): Promise<string> {
    const conversation = await this.#openConversation();
    await conversation.type(messageCount);
    return conversation.delivery();
  }

  async #killDuringChat(): Promise<string> {
    const conversation = await this.#openConversation();
    const { name } = await conversation.busiestInstance();
    await Promise.all([conversation.type(6), this.#context.act('kill', name)]);
    return `${name} was killed. ${await conversation.delivery()}`;
  }

  async #startDeletion(): Promise<Deletion> {
    const conversation = await this.#openConversation();
    this.#deletion = await Deletion.start(conversation.customer.user, this.#context);
    conversation.end();
    return this.#deletion;
  }

  async #killDuringDeletion(): Promise<string> {
    const deletion = await this.#startDeletion();
    await deletion.untilGracePeriod();
    await this.#context.act('kill', 'chat');
    return deletion.retry();
  }

  async #finishDeletion(): Promise<string> {
    await this.#context.act('start', 'chat');
    return this.#deletion?.outcome() ?? 'Chat runs, and no deletion has begun.';
  }
}

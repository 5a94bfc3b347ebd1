import { must } from 'holdfast/std';
import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentCode,
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  StepBlocker,
  StepObservation,
} from 'holdfast/topology';
import { Conversation, runningChatCount } from './conversation.ts';
import { Deletion, graceS } from './deletion.ts';
import { drawChat, memberBoxesOf, recallChat } from './picture.ts';
import { routineCalls } from './routine-calls.ts';
import { ThrowawayUsers } from './throwaway-users.ts';

const chatMemberFile = new URL('./chat-member.ts', import.meta.url);

/** Kills instances of chat during a conversation, and during the deletion of one of its members. */
export class BarbershopExperiment implements Experiment {
  readonly controls: Experiment['controls'];
  readonly routineCalls = routineCalls;
  readonly #context: ExperimentContext;
  readonly #users: ThrowawayUsers;
  #conversation: Conversation | undefined;
  /** The deletion of the conversation's customer. */
  #deletion: Deletion | undefined;

  readonly steps: readonly CheckedExperimentStep[] = [
    {
      label: 'Start a chat',
      expectation: 'Two throwaway users sign up. Kim sends Lee three numbered messages over a WebSocket.',
      keyRow: 'Lee receives message',
      findBlocker: () => this.#requireChatInstances(1),
      run: () => this.#chat(3),
    },
    {
      label: 'Kill an instance while Kim types',
      expectation: 'Its users reconnect to another instance. Lee still gets each message once, in order.',
      keyRow: 'asks for the messages after',
      findBlocker: async () => this.#requireConversation() ?? this.#requireChatInstances(2),
      run: () => this.#killDuringChat(),
    },
    {
      label: 'Delete Kim, and kill chat halfway',
      expectation:
        `The deletion is a transaction in steps (a saga) across three services. In its ${graceS} s grace ` +
        'period every chat instance dies, so it must retry the step that erases the chats.',
      keyRow: 'erase-chats',
      findBlocker: async () => this.#requireConversation() ?? this.#requireChatInstances(1),
      run: () => this.#killDuringDeletion(),
    },
    {
      label: 'Start chat again',
      expectation:
        'The gateway has stored how far the deletion got. At its next retry it goes on from there. ' +
        'Kim can no longer sign in.',
      keyRow: 'erase-chats is done',
      findBlocker: () => this.#requireWaitingDeletion(),
      run: () => this.#finishDeletion(),
    },
  ];

  readonly code: ExperimentCode = {
    files: [
      {
        file: chatMemberFile,
        summary: 'A client that reconnects, and asks for the messages after its last one.',
      },
      {
        file: new URL('../deletion/route.ts', import.meta.url),
        summary: "The steps of the deletion's saga.",
      },
      {
        file: 'src/application/transactions/core/saga.ts',
        summary: 'What a saga does after each step: go on, retry, or undo.',
      },
    ],
    change: {
      file: chatMemberFile,
      from: 'this.#lastSequence = seq;',
      to: 'this.#lastSequence = 0;',
      restart: 'console',
      effect: 'The client forgets where it was. In step 2, messages arrive twice.',
    },
  };

  constructor(context: ExperimentContext) {
    this.#context = context;
    this.#users = new ThrowawayUsers(context, { haveBoxes: true });

    const instances = [...context.instancesOf('chat'), ...context.instancesOf('gateway')];
    const onEach = (action: 'kill' | 'start', result: string): Experiment['controls'][string] =>
      instances.map(({ name }) => ({
        label: name,
        run: () => context.act(action, name).then(() => `${name} ${result}.`),
      }));
    this.controls = {
      Send: [
        { label: 'A message', run: async () => (await this.#chat(1)).text },
        { label: "Kim's deletion", run: () => this.#startDeletion().then(() => 'The deletion has begun.') },
      ],
      Kill: onEach('kill', 'is down'),
      Start: onEach('start', 'runs'),
    };
  }

  observe(): Promise<ExperimentPicture> {
    return drawChat(this.#context, this.#conversation, this.#deletion);
  }

  recall(moment: ExperimentMoment): ExperimentPicture {
    return recallChat(this.#context, moment);
  }

  clientStates(): Record<string, unknown> {
    return memberBoxesOf(this.#conversation);
  }

  async close(): Promise<void> {
    this.#conversation?.end();
    await this.#users.removeAll();
  }

  #requireConversation(): StepBlocker | undefined {
    const isOpen = this.#conversation !== undefined && this.#deletion === undefined;
    return isOpen ? undefined : { text: 'Kim and Lee are not in a chat.', pressFirst: 1 };
  }

  async #requireChatInstances(countMin: number): Promise<StepBlocker | undefined> {
    const count = await runningChatCount(this.#context);
    if (count >= countMin) return undefined;

    const text = count === 0 ? 'No instance of chat runs.' : 'Only one instance of chat runs.';
    return (await this.#isDeletionWaiting()) ? { text, pressFirst: 4 } : { text };
  }

  async #requireWaitingDeletion(): Promise<StepBlocker | undefined> {
    if (await this.#isDeletionWaiting()) return undefined;
    return { text: 'No deletion waits for chat.', pressFirst: 3 };
  }

  async #isDeletionWaiting(): Promise<boolean> {
    if (this.#deletion === undefined || (await this.#deletion.hasEnded())) return false;
    return (await runningChatCount(this.#context)) === 0;
  }

  /** After a deletion, the next conversation has new users. */
  async #openConversation(): Promise<Conversation> {
    if (this.#conversation === undefined || this.#deletion !== undefined) {
      this.#conversation = await Conversation.start(this.#users, this.#context);
      this.#deletion = undefined;
    }
    return this.#conversation;
  }

  async #chat(messageCount: number): Promise<StepObservation> {
    const conversation = await this.#openConversation();
    await conversation.type(messageCount);
    return conversation.delivery();
  }

  async #killDuringChat(): Promise<StepObservation> {
    const conversation = await this.#openConversation();
    const { name } = await conversation.busiestInstance();
    const { customer, barber } = conversation;
    const reconnectionCount = (): number => customer.reconnectionCount + barber.reconnectionCount;
    const reconnectionsBefore = reconnectionCount();
    await Promise.all([conversation.type(6), this.#context.act('kill', name)]);

    const { text, isAsExpected } = await conversation.delivery();
    const hasReconnected = reconnectionCount() > reconnectionsBefore;
    const remark = hasReconnected ? '' : ' It served neither of them.';
    return { text: `${name} was killed.${remark} ${text}`, isAsExpected: isAsExpected && hasReconnected };
  }

  async #startDeletion(): Promise<Deletion> {
    const conversation = await this.#openConversation();
    this.#deletion = await Deletion.start(conversation.customer.user, this.#context);
    conversation.end();
    return this.#deletion;
  }

  async #killDuringDeletion(): Promise<StepObservation> {
    const deletion = await this.#startDeletion();
    await deletion.untilGracePeriod();
    await this.#context.act('kill', 'chat');
    return deletion.retry();
  }

  async #finishDeletion(): Promise<StepObservation> {
    await this.#context.act('start', 'chat');
    return must(this.#deletion, 'a deletion').outcome();
  }
}

import { must } from 'holdfast/std';
import type {
  CheckedExperimentStep,
  Experiment,
  ExperimentCode,
  ExperimentContext,
  ExperimentMoment,
  ExperimentPicture,
  ExperimentResponse,
  StepBlocker,
  StepObservation,
} from 'holdfast/topology';
import type { NotedVotes, TransactionDetails } from 'holdfast/transactions';
import { BookedVisit } from './booked-visit.ts';
import { routineCalls } from './routine-calls.ts';
import { signInStatusOf, type ThrowawayUser, ThrowawayUsers } from './throwaway-users.ts';
import { drawTwoPhaseCommit, locksAt, participants, recallTwoPhaseCommit } from './two-phase-picture.ts';

const chatFile = new URL('../chat/deletion.ts', import.meta.url);
const waitMaxMs = 20_000;

/** A deletion whose coordinator was killed. */
interface InterruptedDeletion {
  readonly user: ThrowawayUser;
  readonly transactionId: string;
  /** What the coordinator had stored just before that. */
  readonly decision: string;
}

/** Deletes users by two-phase commit: with a "no", with three votes for it, and with a dead coordinator. */
export class TwoPhaseCommitLesson implements Experiment {
  readonly controls: Experiment['controls'];
  readonly routineCalls = routineCalls;
  readonly #context: ExperimentContext;
  readonly #users: ThrowawayUsers;
  #visit: BookedVisit | undefined;
  #interrupted: InterruptedDeletion | undefined;

  readonly steps: readonly CheckedExperimentStep[] = [
    {
      label: 'Let Kim book a visit',
      expectation: 'Two throwaway users sign up. Kim starts a chat with Lee, a barber, and books a visit.',
      keyRow: 'to book a visit',
      run: async () => {
        this.#visit = await BookedVisit.book(this.#users, this.#context);
        return {
          text: `The visit is ${this.#visit.state}.`,
          isAsExpected: this.#visit.state === 'requested',
        };
      },
    },
    {
      label: 'Try to delete Kim',
      expectation:
        'authen and chat vote yes, but booking votes no because of the visit. So all abort: Kim keeps her ' +
        'account, her chat and her visit.',
      keyRow: 'votes no',
      findBlocker: async () => this.#requireVisit(),
      run: () => this.#delete(must(this.#visit, 'a visit'), 'abort'),
    },
    {
      label: 'Cancel the visit, and delete Kim',
      expectation:
        'All three vote yes. The gateway stores its decision, and only then tells them to commit. ' +
        'Her account, her chat and her visit are gone.',
      keyRow: 'stores its decision',
      findBlocker: async () => this.#requireVisit(),
      run: async () => {
        const visit = must(this.#visit, 'a visit');
        await visit.cancel();
        this.#visit = undefined;
        return this.#delete(visit, 'commit');
      },
    },
    {
      label: 'Delete Sam, and kill the coordinator',
      expectation:
        'booking is paused for a moment, so that chat can die after its yes. The gateway decides to ' +
        'commit, and dies before it can tell chat.',
      keyRow: 'stores its decision',
      findBlocker: async () =>
        (await this.#isCoordinatorDead())
          ? { text: 'The coordinator is still dead.', pressFirst: 6 }
          : undefined,
      run: () => this.#killAfterDecision(),
    },
    {
      label: 'Start chat',
      expectation:
        'It has promised to obey the decision, and cannot learn it. So it keeps its lock, and waits.',
      keyRow: 'still holds its lock',
      findBlocker: () => this.#requireDeadCoordinator('down'),
      run: async () => {
        const { transactionId } = must(this.#interrupted, 'an interrupted deletion');
        await this.#context.act('start', 'chat');
        const isWaiting = (await locksAt('chat', this.#context))?.includes(transactionId) === true;
        if (isWaiting) this.#context.note('chat', 'is back, and still holds its lock');
        return {
          text: `chat ${isWaiting ? 'still holds its' : 'holds no'} lock.`,
          isAsExpected: isWaiting,
        };
      },
    },
    {
      label: 'Start the coordinator',
      expectation: 'It finds the decision in its database, and finishes the commit.',
      keyRow: 'has committed',
      findBlocker: () => this.#requireDeadCoordinator('running'),
      run: () => this.#finishAfterRestart(),
    },
  ];

  readonly code: ExperimentCode = {
    files: [
      {
        file: 'src/application/transactions/coordinator/two-phase-rounds.ts',
        summary: 'The two phases: collect the votes, and announce the decision.',
      },
      {
        file: 'src/application/transactions/core/two-phase.ts',
        summary: 'What the coordinator stores, and what it does after a restart.',
      },
      { file: chatFile, summary: 'A participant. It erases the chats only when it is told to commit.' },
    ],
    change: {
      file: chatFile,
      from: '{ ...common, commit: erase }',
      to: '{ ...common, prepare: erase, commit: erase }',
      restart: 'chat',
      effect:
        'chat now acts when it votes. In step 2 the deletion is refused, and Kim keeps her account and her ' +
        'visit, but her chat is gone.',
      damagesData: true,
    },
  };

  constructor(context: ExperimentContext) {
    this.#context = context;
    this.#users = new ThrowawayUsers(context);

    const onEach = (action: 'kill' | 'start', result: string): Experiment['controls'][string] =>
      ['gateway', ...participants].map((name) => ({
        label: name,
        run: () => context.act(action, name).then(() => `${name} ${result}.`),
      }));
    this.controls = { Kill: onEach('kill', 'is down'), Start: onEach('start', 'runs') };
  }

  observe(): Promise<ExperimentPicture> {
    return drawTwoPhaseCommit(this.#context);
  }

  recall(moment: ExperimentMoment): ExperimentPicture {
    return recallTwoPhaseCommit(moment);
  }

  close(): Promise<void> {
    return this.#users.removeAll();
  }

  #requireVisit(): StepBlocker | undefined {
    return this.#visit === undefined ? { text: 'Kim has no visit.', pressFirst: 1 } : undefined;
  }

  async #requireDeadCoordinator(wantedChat: 'down' | 'running'): Promise<StepBlocker | undefined> {
    if (!(await this.#isCoordinatorDead())) {
      return { text: 'No deletion waits for a dead coordinator.', pressFirst: 4 };
    }

    const chat = (await locksAt('chat', this.#context)) === undefined ? 'down' : 'running';
    if (chat === wantedChat) return undefined;
    return { text: `chat is ${chat}.`, pressFirst: chat === 'down' ? 5 : 6 };
  }

  /** Whether the coordinator of the interrupted deletion has not returned yet. */
  async #isCoordinatorDead(): Promise<boolean> {
    if (this.#interrupted === undefined) return false;
    return (await this.#readTransaction(this.#interrupted.transactionId)) === undefined;
  }

  #requestDeletion({
    id,
    headers,
    firstName,
  }: ThrowawayUser): Promise<ExperimentResponse<{ detail: string }>> {
    const url = `${this.#context.addressOf('gateway')}/accounts/${id}`;
    return this.#context.send({ method: 'DELETE', url, headers, says: `asks {to} to delete ${firstName}` });
  }

  /** Requests the customer's deletion, and then asks each participant what it still has of her. */
  async #delete(visit: BookedVisit, expected: 'commit' | 'abort'): Promise<StepObservation> {
    const { status, body } = await this.#requestDeletion(visit.customer);
    const signIn = await signInStatusOf(this.#context, visit.customer);
    const { hasChat, hasVisit } = await visit.remains();

    const isAllKept = signIn === 200 && hasChat && hasVisit;
    const isAllGone = signIn === 400 && !hasChat && !hasVisit;
    const sentences = [
      `The deletion got ${status}${body.detail === undefined ? '.' : `: "${body.detail}"`}`,
      `Kim's sign-in gets ${signIn}.`,
      `Her chat is ${hasChat ? 'there' : 'gone'}, and her visit is ${hasVisit ? 'there' : 'gone'}.`,
      ...(isAllKept || isAllGone ? [] : ['The services disagree.']),
    ];
    return {
      text: sentences.join(' '),
      isAsExpected: expected === 'abort' ? status === 409 && isAllKept : status === 204 && isAllGone,
    };
  }

  /** Pausing the last voter leaves time to stop a participant that has voted. */
  async #killAfterDecision(): Promise<StepObservation> {
    const { act, waitFor } = this.#context;
    const user = await this.#users.create('Sam', 'customer');

    await act('pause', 'booking');
    const earlierVotes = this.#latestVotes();
    // Its response may never come, because its coordinator is killed.
    this.#requestDeletion(user).catch(() => {});
    const transactionId = await this.#pauseChatAfterItsVote(earlierVotes).finally(() =>
      act('resume', 'booking'),
    );
    await act('kill', 'chat');

    const hasLearned = async (): Promise<boolean> =>
      (await locksAt('authen', this.#context))?.includes(transactionId) === false;
    await waitFor('authen to learn the decision', hasLearned, waitMaxMs);
    const decision = (await this.#readTransaction(transactionId))?.decision ?? 'unknown';
    await act('kill', 'gateway');

    this.#interrupted = { user, transactionId, decision };
    return {
      text: `The decision is ${decision}. authen knows it, chat does not, and the coordinator is dead.`,
      isAsExpected: decision === 'commit',
    };
  }

  #latestVotes(): NotedVotes | undefined {
    return this.#context.present.stateOf('gateway', 'votes');
  }

  /**
   * chat takes its lock before its vote leaves, so only the coordinator knows that the vote is safe. Resolves
   * to the transaction's id.
   */
  async #pauseChatAfterItsVote(earlier: NotedVotes | undefined): Promise<string> {
    const { act, waitFor } = this.#context;
    const findVote = async (): Promise<string | undefined> => {
      const votes = this.#latestVotes();
      return votes?.tag === earlier?.tag ? undefined : votes?.byParticipant.chat;
    };
    await waitFor("the coordinator to receive chat's vote", findVote, waitMaxMs);

    const [transactionId] = (await locksAt('chat', this.#context)) ?? [];
    if (transactionId === undefined) throw new Error('chat holds no lock after its vote.');
    await act('pause', 'chat');
    return transactionId;
  }

  async #finishAfterRestart(): Promise<StepObservation> {
    const { user, transactionId } = must(this.#interrupted, 'an interrupted deletion');
    await this.#context.act('start', 'gateway');

    // A transaction is `committed` from its decision on, and a step once its participant has confirmed that.
    const findEnd = async (): Promise<string | false> => {
      const transaction = await this.#readTransaction(transactionId);
      if (transaction === undefined) return false;

      const isConfirmed = transaction.steps.every((step) => step.state === 'committed');
      return (isConfirmed || transaction.state === 'aborted') && transaction.state;
    };
    const state = await this.#context.waitFor('the transaction to end', findEnd, waitMaxMs);
    this.#interrupted = undefined;

    const lockCount = (await locksAt('chat', this.#context))?.length;
    const signIn = await signInStatusOf(this.#context, user);
    return {
      text: `The transaction is ${state}, and chat holds ${lockCount} locks. Sam's sign-in gets ${signIn}.`,
      isAsExpected: state === 'committed' && lockCount === 0 && signIn === 400,
    };
  }

  #readTransaction(id: string): Promise<TransactionDetails | undefined> {
    const gateway = { name: 'gateway', address: this.#context.addressOf('gateway') };
    return this.#context.read(gateway, `/_holdfast/transactions/${id}`);
  }
}

import type { ExperimentContext, StepObservation } from 'holdfast/topology';
import { sendToShop, signInStatusOf, type ThrowawayUser } from './throwaway-users.ts';

export const graceS = 3;
/** A stuck saga is retried every 30 s. */
const waitMaxMs = 40_000;
/** A stuck saga has not ended: it is retried less often. */
const endStates = ['committed', 'aborted'];

interface TransactionStatus {
  readonly state: string;
  readonly steps: readonly { readonly name: string; readonly state: string; readonly attempts: number }[];
}

export function describeSagaSteps(steps: TransactionStatus['steps']): string[] {
  return steps.map(({ name, state, attempts }, index) => {
    const repeats = attempts > 1 ? `, ${attempts} attempts` : '';
    return `${index + 1}. ${name}: ${state}${repeats}`;
  });
}

/** The saga that deletes a throwaway user. */
export class Deletion {
  readonly #context: ExperimentContext;
  readonly #user: ThrowawayUser;
  readonly #path: string;
  #lastStatus: TransactionStatus | undefined;

  static async start(user: ThrowawayUser, context: ExperimentContext): Promise<Deletion> {
    const path = `/accounts/${user.id}?mode=saga&grace_s=${graceS}`;
    const started = await sendToShop<{ transaction_id: string }>(context, 'DELETE', path, {
      headers: user.headers,
      from: user.firstName,
      says: 'asks {to} to delete the account',
    });
    return new Deletion(started.transaction_id, user, context);
  }

  private constructor(id: string, user: ThrowawayUser, context: ExperimentContext) {
    this.#path = `/transactions/${id}`;
    this.#user = user;
    this.#context = context;
  }

  async lines(): Promise<string[]> {
    const status = await this.#read();
    if (status === undefined) return [];

    return [...describeSagaSteps(status.steps), `The transaction is ${status.state}.`];
  }

  async hasEnded(): Promise<boolean> {
    const status = await this.#read();
    return status !== undefined && hasEnded(status);
  }

  async untilGracePeriod(): Promise<void> {
    await this.#until('the grace period', ({ state }) => state !== 'running');
  }

  /** Waits until a step has had to be repeated, which is expected, or the saga has ended without that. */
  async retry(): Promise<StepObservation> {
    const retriedStepOf = ({ steps }: TransactionStatus): string | undefined =>
      steps.find(({ state, attempts }) => state !== 'done' && attempts > 1)?.name;
    const status = await this.#until(
      'a retry',
      (each) => hasEnded(each) || retriedStepOf(each) !== undefined,
    );
    const step = retriedStepOf(status);
    if (step === undefined) return { text: `The transaction is ${status.state}.`, isAsExpected: false };
    return { text: `The step ${step} is being retried.`, isAsExpected: step === 'erase-chats' };
  }

  /** Waits for the end of the saga, and checks that the user is gone. */
  async outcome(): Promise<StepObservation> {
    const { state } = await this.#until('the deletion to end', hasEnded);
    const status = await signInStatusOf(this.#context, this.#user, this.#user.firstName);
    return {
      text: `The transaction is ${state}. ${this.#user.firstName}'s sign-in gets ${status}.`,
      isAsExpected: state === 'committed' && status === 400,
    };
  }

  #until(what: string, isReached: (status: TransactionStatus) => boolean): Promise<TransactionStatus> {
    return this.#context.waitFor(
      what,
      async () => {
        const status = await this.#read();
        return status !== undefined && isReached(status) && status;
      },
      waitMaxMs,
    );
  }

  /** Resolves to the last known status while the gateway is down. */
  async #read(): Promise<TransactionStatus | undefined> {
    const gateway = { name: 'gateway', address: this.#context.addressOf('gateway') };
    this.#lastStatus =
      (await this.#context.read<TransactionStatus>(gateway, this.#path)) ?? this.#lastStatus;
    return this.#lastStatus;
  }
}

const hasEnded = ({ state }: TransactionStatus): boolean => endStates.includes(state);

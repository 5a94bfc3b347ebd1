import type { ExperimentContext } from 'holdfast/topology';
import { sendToShop, type ThrowawayUser } from './throwaway-users.ts';

export const graceS = 5;
/** A stuck saga has not ended: it is retried less often. */
const endStates = ['committed', 'aborted'];

interface TransactionStatus {
  readonly state: string;
  readonly steps: readonly { readonly name: string; readonly state: string; readonly attempts: number }[];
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

    const steps = status.steps.map(({ name, state, attempts }, index) => {
      const repeats = attempts > 1 ? `, ${attempts} attempts` : '';
      return `${index + 1}. ${name}: ${state}${repeats}`;
    });
    return [...steps, `The transaction is ${status.state}.`];
  }

  async untilGracePeriod(): Promise<void> {
    await this.#until('the grace period', ({ state }) => state !== 'running');
  }

  /** Resolves to a sentence once a step has had to be repeated, or the saga has ended without that. */
  async retry(): Promise<string> {
    const retriedStepOf = ({ steps }: TransactionStatus): string | undefined =>
      steps.find(({ state, attempts }) => state !== 'done' && attempts > 1)?.name;
    const status = await this.#until(
      'a retry',
      (each) => hasEnded(each) || retriedStepOf(each) !== undefined,
    );
    return hasEnded(status) ? this.outcome() : `The step ${retriedStepOf(status)} is being retried.`;
  }

  async outcome(): Promise<string> {
    await this.#until('the deletion to end', hasEnded);
    const { state } = await sendToShop<TransactionStatus>(this.#context, 'GET', this.#path);

    const url = `${this.#context.addressOf('gateway')}/authen/authen/signin`;
    const { status, body } = await this.#context.send<{ detail: string }>({
      method: 'POST',
      url,
      body: this.#user.credentials,
    });
    return `The transaction is ${state}. Kim's sign-in gets ${status}. ${body.detail ?? ''}`;
  }

  #until(what: string, isReached: (status: TransactionStatus) => boolean): Promise<TransactionStatus> {
    return this.#context.waitFor(what, async () => {
      const status = await this.#read();
      return status !== undefined && isReached(status) && status;
    });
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

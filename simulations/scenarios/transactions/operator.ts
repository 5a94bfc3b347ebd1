import type { Simulated } from 'holdfast/simulate';
import { keyHeader } from 'holdfast/std';
import type { TransactionDetails } from 'holdfast/transactions';
import { locksPath, transactionsPath } from '../../../src/application/transactions/index.ts';
import { participantNames } from './services.ts';

const roundMs = 300;
const roundsMax = 300;
/** A lock is left to its participant for this many rounds after every transaction has ended. */
const lockPatienceRounds = 10;
const reason = 'decided in a simulation';

/**
 * Uses the commands of `holdfast transactions` until no transaction and no lock is left. It skips a step that
 * can never succeed, and is often too hasty with one that merely fails.
 */
export class TransactionOperator {
  readonly #simulated: Simulated;
  #key: string | undefined;

  constructor(simulated: Simulated) {
    this.#simulated = simulated;
  }

  async work(isLoadOver: () => boolean): Promise<void> {
    let idleRounds = 0;
    for (let round = 0; round < roundsMax; round++) {
      await this.#simulated.sleep(roundMs);
      if (!isLoadOver() || (await this.#hasUnfinished())) {
        await this.#resolveFailing();
        continue;
      }

      const locks = await this.#locks();
      if (locks.length === 0) return;
      if (++idleRounds < lockPatienceRounds) continue;
      for (const { service, id } of locks.filter(({ isCommitted }) => isCommitted)) {
        await this.#send(service, `${locksPath}/${id}/release`, { outcome: 'commit', reason });
      }
    }
  }

  async #resolveFailing(): Promise<void> {
    const { random } = this.#simulated;
    const transactions = (await this.#send<TransactionDetails[]>('coordinator', transactionsPath)) ?? [];
    for (const { id, steps, skippable, mayAbort, mayRetry } of transactions) {
      if (!mayRetry) continue;

      const error = steps.find(({ name }) => name === skippable)?.error ?? '';
      const isHopeless = error.startsWith('Cannot ');
      let action = 'retry';
      if (skippable !== undefined && (isHopeless || random.chance(0.5))) {
        action = mayAbort === true && random.chance(0.5) ? 'abort' : 'skip';
      }
      await this.#send('coordinator', `${transactionsPath}/${id}/${action}`, { step: skippable, reason });
    }
  }

  async #hasUnfinished(): Promise<boolean> {
    const log = this.#simulated.database('coordinator').selectFrom('holdfast_coordinator_log');
    return (await log.select('id').where('finished', 'is', null).execute()).length > 0;
  }

  /** A participant that has only voted keeps asking, and needs no operator. */
  async #locks(): Promise<{ service: string; id: string; isCommitted: boolean }[]> {
    const locks = [];
    for (const service of participantNames) {
      const rows = await this.#simulated
        .database(service)
        .selectFrom(`holdfast_${service}_locks as locks`)
        .innerJoin(`holdfast_${service}_steps as steps`, 'steps.id', 'locks.id')
        .select(['locks.id as id', 'steps.state as state'])
        .execute();
      for (const { id, state } of rows) locks.push({ service, id, isCommitted: state === 'committed' });
    }
    return locks;
  }

  async #send<Response>(service: string, path: string, json?: unknown): Promise<Response | undefined> {
    const { request } = this.#simulated;
    try {
      this.#key ??= ((await request('coordinator', { path: '/cluster-key' })).json() as string[])[0];
      const method = json === undefined ? 'GET' : 'POST';
      const response = await request(service, {
        method,
        path,
        json,
        headers: { [keyHeader]: this.#key ?? '' },
      });
      return response.status === 200 ? (response.json() as Response) : undefined;
    } catch {
      return undefined;
    }
  }
}

import { limits } from '../observation/limits.ts';
import { type IdleTransaction, isStillOpen } from '../observation/transactions.ts';
import type { SimulatedCall } from '../run/call.ts';
import { type ExplorationCheck, noInterference } from './check.ts';

/** Checks that the application ends each transaction that these calls begin, each in its own instance. */
export const transactionsEndCheck =
  (...calls: SimulatedCall[]): ExplorationCheck =>
  async (state) => {
    let culprit: IdleTransaction | undefined;
    const found = await state.observe(async (trial) => {
      for (const [index, call] of calls.entries()) await trial.call(call, index);
      const idle = trial.idleTransactions;

      // A call may finish its transaction after the response, and a worker may have begun one meanwhile.
      if (idle.length > 0) await trial.passTime(limits.settleMsMax);
      culprit = idle.find(isStillOpen);
    });
    if (culprit === undefined) return undefined;

    return {
      kind: 'open-transaction',
      check: 'open-transaction',
      subject: culprit.call.operation.name,
      transaction: culprit.transaction,
      interference: noInterference,
      calls,
      found,
      baselines: {},
    };
  };

import type { Logger } from 'holdfast/telemetry';
import type { Action } from 'holdfast/transactions';
import type { UserDeletion } from './wire.ts';

/**
 * Logs each phase as it starts, so that searching for a deletion's trace id finds a log line in every
 * service.
 */
export function withTransactionPhaseLogging<Name extends string, Tables>(
  actions: Readonly<Record<Name, Action<UserDeletion, Tables>>>,
  log: Logger,
): Record<Name, Action<UserDeletion, Tables>> {
  const entries = Object.entries<Action<UserDeletion, Tables>>(actions).map(([step, action]) => {
    const phases = (['prepare', 'commit', 'run', 'compensate'] as const).flatMap((phase) => {
      const work = action[phase];
      if (work === undefined) return [];
      const loggedWork: typeof work = (context) => {
        log.info('deleting account', { step, phase, transaction: context.transactionId });
        return work(context);
      };
      return [[phase, loggedWork]];
    });
    return [step, { ...action, ...Object.fromEntries(phases) }];
  });
  return Object.fromEntries(entries);
}

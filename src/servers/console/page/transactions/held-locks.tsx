import { useState } from 'react';
import type { TransactionList } from '../../transactions.ts';
import { postConsoleAction } from '../live/act.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { formatDateAndTime } from '../parts/format.ts';
import { ResolveTransactionForm } from './resolve.tsx';

interface Release {
  readonly outcome: string;
  readonly reason: string;
}

/** The locks of a transaction at one participant. A release without the decision is asked for twice. */
export function HeldLocksView({ id, service, keyCount, sinceMs }: TransactionList['locks'][number]) {
  const [skipHandler, setSkipHandler] = useState(false);
  const [doubted, setDoubted] = useState<Release & { readonly warning: string }>();

  function release({ outcome, reason }: Release, needsDecision: boolean): Promise<unknown> {
    setDoubted(undefined);
    return postConsoleAction(
      `/api/transactions/${encodeURIComponent(service)}/${id}/release`,
      { outcome, reason, skipHandler, needsDecision },
      'The decision is recorded.',
      { failed_precondition: (warning) => setDoubted({ outcome, reason, warning }) },
    );
  }

  const choices = ['commit', 'abort'].map((outcome) => ({
    label: `Release as ${outcome}`,
    decide: (reason: string) => release({ outcome, reason }, true),
  }));
  return (
    <section className="transaction" aria-label={`Locks of ${id} at ${service}`}>
      <p>
        <code>{id}</code> has locked {keyCount} of the keys of {service} since {formatDateAndTime(sinceMs)}.
        Give all its participants the same outcome.{' '}
        <label>
          <input
            type="checkbox"
            checked={skipHandler}
            onChange={({ target }) => setSkipHandler(target.checked)}
          />{' '}
          Skip the handler
        </label>
      </p>
      <ResolveTransactionForm choices={choices} />
      {doubted && (
        <div className="caution" role="alert">
          <p>
            <b>{doubted.warning}</b> If the coordinator is only down, start it, and it finishes the
            transaction.
          </p>
          <p className="actions">
            <button type="button" onClick={() => setDoubted(undefined)}>
              Keep the locks
            </button>
            <ActionButton run={() => release(doubted, false)}>
              Release as {doubted.outcome} anyway
            </ActionButton>
          </p>
        </div>
      )}
    </section>
  );
}

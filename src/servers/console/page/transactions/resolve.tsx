import { useState } from 'react';
import { postConsoleAction } from '../live/act.ts';

export interface TransactionResolutionChoice {
  readonly label: string;
  readonly path: string;
  readonly body: object;
}

/**
 * The form in which an operator resolves a transaction manually. The decision cannot be undone, so a reason
 * is required.
 */
export function ResolveTransactionForm({
  choices,
}: {
  readonly choices: readonly TransactionResolutionChoice[];
}) {
  const [reason, setReason] = useState('');
  const act = async ({ path, body }: TransactionResolutionChoice): Promise<void> => {
    const response = await postConsoleAction(path, { ...body, reason }, 'The decision is recorded.');
    if (response !== undefined) setReason('');
  };
  return (
    <p className="actions">
      <label>
        Reason <input value={reason} maxLength={500} onChange={({ target }) => setReason(target.value)} />
      </label>
      {choices.map((choice) => (
        <button
          key={choice.label}
          type="button"
          disabled={reason.trim() === ''}
          onClick={() => act(choice)}
        >
          {choice.label}
        </button>
      ))}
    </p>
  );
}

import { useState } from 'react';
import { ActionButton } from '../parts/action-button.tsx';

export interface TransactionResolutionChoice {
  readonly label: string;
  /** Resolves to undefined if the decision was not recorded. */
  readonly decide: (reason: string) => Promise<unknown>;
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
  const act = async ({ decide }: TransactionResolutionChoice): Promise<void> => {
    const response = await decide(reason);
    if (response !== undefined) setReason('');
  };
  return (
    <p className="actions">
      <label>
        Reason <input value={reason} maxLength={500} onChange={({ target }) => setReason(target.value)} />
      </label>
      {choices.map((choice) => (
        <ActionButton key={choice.label} disabled={reason.trim() === ''} run={() => act(choice)}>
          {choice.label}
        </ActionButton>
      ))}
    </p>
  );
}

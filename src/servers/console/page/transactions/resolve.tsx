import { useState } from 'react';
import { notice, showOutcome } from '../live/act.ts';
import { request } from '../live/request.ts';

export interface Choice {
  readonly label: string;
  readonly path: string;
  readonly body: object;
}

interface ResolveProps {
  readonly choices: readonly Choice[];
  onAction(): void;
}

/** An operator's decision, which cannot be undone and so needs a reason. */
export function Resolve({ choices, onAction }: ResolveProps) {
  const [reason, setReason] = useState('');
  const act = ({ path, body }: Choice) =>
    showOutcome(async () => {
      await request(path, { ...body, reason });
      notice.set({ text: 'The decision is recorded.', isBad: false });
      setReason('');
      onAction();
    });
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

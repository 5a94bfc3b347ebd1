import { type MouseEvent, type ReactNode, useState } from 'react';

interface ActionButtonProps {
  readonly run: () => Promise<unknown>;
  readonly disabled?: boolean;
  readonly children: ReactNode;
}

/** A button that acts once, also for a double click or a press while its request is in flight. */
export function ActionButton({ run, disabled, children }: ActionButtonProps) {
  const [isBusy, setBusy] = useState(false);
  const press = ({ detail: clickCount }: MouseEvent): void => {
    if (isBusy || clickCount > 1) return;
    setBusy(true);
    void run().finally(() => setBusy(false));
  };
  return (
    <button type="button" disabled={disabled} aria-busy={isBusy || undefined} onClick={press}>
      {children}
    </button>
  );
}

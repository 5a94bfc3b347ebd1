import type { ReactNode } from 'react';
import { Pole } from './pole.tsx';

interface NoticeProps {
  /** A loading state, which is shown only if it lasts. */
  readonly waits?: boolean;
  readonly children: ReactNode;
}

/** An empty state, which says why there is no content and what to do. */
export function Notice({ waits = false, children }: NoticeProps) {
  return (
    <div className="notice" data-waits={waits || undefined} role="status">
      <Pole turns={waits} />
      <div>{children}</div>
    </div>
  );
}

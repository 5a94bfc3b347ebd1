import type { ReactNode } from 'react';
import { BarberPole } from './pole.tsx';
import type { LoadState } from './use-loaded.ts';

interface NoticeProps {
  /** A loading state, which is shown only if it lasts. */
  readonly waits?: boolean;
  readonly children: ReactNode;
}

/** An empty state, which says why there is no content and what to do. */
export function Notice({ waits = false, children }: NoticeProps) {
  return (
    <div className="notice" data-waits={waits || undefined} role="status">
      <BarberPole turns={waits} />
      <div>{children}</div>
    </div>
  );
}

/** Says that something could not be loaded, and offers to try again. */
export function LoadFailure({
  retry,
  children,
}: {
  readonly retry: () => void;
  readonly children: ReactNode;
}) {
  return (
    <Notice>
      <p>{children}</p>
      <button type="button" onClick={retry}>
        Try again
      </button>
    </Notice>
  );
}

/** Stands in for something that is not loaded yet. */
export function LoadingPlaceholder({
  what,
  loaded,
}: {
  readonly what: string;
  readonly loaded: LoadState<unknown>;
}) {
  if (!loaded.hasFailed) return <Notice waits>Loading {what} …</Notice>;
  return <LoadFailure retry={loaded.reload}>Could not load {what}.</LoadFailure>;
}

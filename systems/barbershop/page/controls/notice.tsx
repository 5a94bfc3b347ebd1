import type { ReactNode } from 'react';
import { t } from '../foundation/language.ts';
import type { AsyncValueState } from '../foundation/use-loaded.ts';
import { BarberPoleSpinner } from './pole.tsx';

interface NoticeProps {
  /** Marks the notice as a loading state, which is shown only after a short delay. */
  readonly waits?: boolean;
  readonly children: ReactNode;
}

/** An empty state, which says why there is no content and what to do. */
export function EmptyStateNotice({ waits = false, children }: NoticeProps) {
  return (
    <div className="notice" data-waits={waits || undefined} role="status">
      <BarberPoleSpinner turns={waits} />
      <div>{children}</div>
    </div>
  );
}

/** Says that something could not be loaded, and offers to try again. */
export function LoadFailureNotice({
  retry,
  children,
}: {
  readonly retry: () => void;
  readonly children: ReactNode;
}) {
  return (
    <EmptyStateNotice>
      <p>{children}</p>
      <button type="button" onClick={retry}>
        {t('Try again')}
      </button>
    </EmptyStateNotice>
  );
}

/** A placeholder for content that is not loaded yet. */
export function LoadingPlaceholder({ loaded }: { readonly loaded: AsyncValueState<unknown> }) {
  if (!loaded.hasFailed) return <EmptyStateNotice waits>{t('Loading …')}</EmptyStateNotice>;
  return <LoadFailureNotice retry={loaded.reload}>{t('This could not be loaded.')}</LoadFailureNotice>;
}

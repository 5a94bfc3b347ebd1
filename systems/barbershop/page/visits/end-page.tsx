import type { ReactNode } from 'react';
import { t } from '../language.ts';
import { Link } from '../link.tsx';
import { errorCodeOf } from '../session/problems.ts';
import { PageHeading } from '../title.tsx';

/** Resolves to null if a link leads to nothing, as opposed to the shop being unreachable. */
export const unlessGone = <Value,>(request: Promise<Value>): Promise<Value | null> =>
  request.catch((error: unknown) => {
    if (['not_found', 'invalid_argument', 'unauthenticated'].includes(errorCodeOf(error) ?? ''))
      return null;
    throw error;
  });

export function EndPage({ title, children }: { readonly title: string; readonly children: ReactNode }) {
  return (
    <div className="sheet narrow stack">
      <PageHeading>{title}</PageHeading>
      <p>{children}</p>
      <p>
        <Link className="main" to="/">
          {t('Go to the shop')}
        </Link>
      </p>
    </div>
  );
}

import type { ReactNode } from 'react';
import type { IconName } from '../controls/icons.tsx';
import { Link } from '../controls/link.tsx';
import { t } from '../foundation/language.ts';
import { errorCodeOf } from '../foundation/problems.ts';
import { StatusCard } from './status-card.tsx';

/** Resolves to null if a link leads to nothing, as opposed to the shop being unreachable. */
export const unlessGone = <Value,>(request: Promise<Value>): Promise<Value | null> =>
  request.catch((error: unknown) => {
    if (['not_found', 'invalid_argument', 'unauthenticated'].includes(errorCodeOf(error) ?? ''))
      return null;
    throw error;
  });

interface EndPageProps {
  readonly icon?: IconName;
  readonly title: string;
  readonly children: ReactNode;
}

export function EndPage({ icon = 'clock', title, children }: EndPageProps) {
  return (
    <StatusCard icon={icon} title={title} lead={children}>
      <Link className="main" to="/">
        {t('Go to the shop')}
      </Link>
    </StatusCard>
  );
}

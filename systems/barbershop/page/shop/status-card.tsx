import type { ReactNode } from 'react';
import { Icon, type IconName } from '../controls/icons.tsx';
import { PageHeading } from './title.tsx';

interface StatusCardProps {
  readonly icon: IconName;
  readonly title: string;
  readonly lead?: ReactNode;
  readonly children: ReactNode;
}

/** A page that says where a booking stands. */
export function StatusCard({ icon, title, lead, children }: StatusCardProps) {
  return (
    <div className="status-card panel stack">
      <header>
        <span className="seal">
          <Icon name={icon} />
        </span>
        <PageHeading>{title}</PageHeading>
        {lead && <p>{lead}</p>}
      </header>
      {children}
    </div>
  );
}

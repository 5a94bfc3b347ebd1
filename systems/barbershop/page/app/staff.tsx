import type { ReactNode } from 'react';
import { CalendarPage } from '../calendar/calendar.tsx';
import { CustomerPage } from '../customers/customer.tsx';
import { CustomersPage } from '../customers/customers.tsx';
import { Dashboard } from '../dashboard/dashboard.tsx';
import type { Session } from '../session/session.ts';
import { CollisionDialog, PhoneCallDialog } from '../settings/collisions.tsx';
import { HoursPage } from '../settings/hours.tsx';
import { ShopPage } from '../settings/shop-page.tsx';
import { OwnerWarnings } from '../settings/warnings.tsx';
import { WithShop } from '../shop/shop.tsx';
import { GoHome } from './frame.tsx';

export { staffTranslationsLoaded } from '../foundation/staff-translations.ts';
export { OwnerWarnings };

export function StaffPage({ path, session }: { readonly path: string; readonly session: Session }) {
  const [, place = '', part] = path.split('/');
  const page = staffPageAt(place, part, session);
  if (page === undefined) return <GoHome session={session} />;
  return (
    <WithShop key={place === 'shop' ? place : path}>
      {page}
      <CollisionDialog />
      <PhoneCallDialog />
    </WithShop>
  );
}

function staffPageAt(place: string, part: string | undefined, session: Session): ReactNode {
  if (place === 'hours' || part === 'hours')
    return <HoursPage barberId={Number(part) || session.userId} session={session} />;
  if (place === 'calendar' || place === 'appointments') return <CalendarPage session={session} />;
  if (place === 'customers')
    return part === undefined ? (
      <CustomersPage />
    ) : (
      <CustomerPage key={part} id={Number(part)} session={session} />
    );
  if (place === 'dashboard') return <Dashboard session={session} />;
  return place === 'shop' && session.userType === 'admin' ? <ShopPage session={session} /> : undefined;
}

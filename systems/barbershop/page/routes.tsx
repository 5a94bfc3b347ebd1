import type { ReactNode } from 'react';
import { AccountPage } from './account/account.tsx';
import { BarbersPage } from './barbers/barbers.tsx';
import { BookingPage } from './booking/book.tsx';
import { CalendarPage } from './calendar/calendar.tsx';
import { ChatsView } from './chats/chats-view.tsx';
import { CustomerPage } from './customers/customer.tsx';
import { CustomersPage } from './customers/customers.tsx';
import { Dashboard } from './dashboard/dashboard.tsx';
import { LinkPage } from './entrance/link-page.tsx';
import type { Session } from './session/session.ts';
import { HoursPage } from './settings/hours.tsx';
import { ShopPage } from './settings/shop-page.tsx';
import { WithShop } from './shop.tsx';
import { MyVisitsPage } from './visits/my-visits.tsx';
import { VisitPage } from './visits/visit.tsx';
import { WaitingPage } from './visits/waiting.tsx';

/** The pages that need no account. Each function here returns undefined for a path that it does not know. */
export function publicPageAt(path: string, token: string | undefined): ReactNode {
  const [, place, part] = path.split('/');
  if (place === 'link') return <LinkPage token={token ?? ''} />;
  if (place === 'book')
    return (
      <WithShop>
        <BookingPage barberId={Number(part)} />
      </WithShop>
    );
  if (place === 'visit')
    return (
      <WithShop>
        <VisitPage id={Number(part)} token={token} />
      </WithShop>
    );
  if (place === 'waiting')
    return (
      <WithShop>
        <WaitingPage id={Number(part)} token={token} />
      </WithShop>
    );
  return undefined;
}

export function privatePageAt(path: string, session: Session): ReactNode {
  const [, place = '', part] = path.split('/');
  // These work while the booking service is down.
  if (place === 'chats') return <ChatsView session={session} identifier={part} />;
  if (place === 'account') return <AccountPage session={session} />;
  if (place === 'barbers' && part === undefined) return <BarbersPage session={session} />;

  const page =
    session.userType === 'customer' ? customerPageAt(place, part) : staffPageAt(place, part, session);
  return page && <WithShop key={place === 'shop' ? place : path}>{page}</WithShop>;
}

function customerPageAt(place: string, part: string | undefined): ReactNode {
  if (place === 'barbers') return <BookingPage barberId={Number(part)} />;
  return place === 'appointments' ? <MyVisitsPage /> : undefined;
}

function staffPageAt(place: string, part: string | undefined, session: Session): ReactNode {
  if (place === 'hours' || part === 'hours')
    return <HoursPage barberId={Number(part) || session.userId} session={session} />;
  if (place === 'calendar' || place === 'appointments') return <CalendarPage session={session} />;
  if (place === 'customers')
    return part === undefined ? <CustomersPage /> : <CustomerPage id={Number(part)} session={session} />;
  if (place === 'dashboard') return <Dashboard session={session} />;
  return place === 'shop' && session.userType === 'admin' ? <ShopPage session={session} /> : undefined;
}

const ofStaff = {
  '/calendar': 'Calendar',
  '/customers': 'Customers',
  '/chats': 'Chats',
  '/dashboard': 'Dashboard',
};

/** The navigation of each kind of visitor. The first place is their home. */
export const placesByVisitor: Readonly<
  Record<Session['userType'] | 'guest', Readonly<Record<string, string>>>
> = {
  guest: { '/book': 'Book', '/signin': 'Sign in' },
  customer: {
    '/book': 'Book',
    '/appointments': 'Appointments',
    '/barbers': 'Barbers',
    '/chats': 'Chats',
    '/account': 'Account',
  },
  employee: { ...ofStaff, '/hours': 'Hours', '/account': 'Account' },
  admin: { ...ofStaff, '/shop': 'Shop', '/account': 'Account' },
};

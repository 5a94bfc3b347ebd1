import { useEffect } from 'react';
import { AccountPage } from './account/account.tsx';
import { currentRoute, navigate } from './address.ts';
import { AppointmentsPage } from './appointments/appointments.tsx';
import { WorkingHoursForm } from './appointments/hours.tsx';
import { AppointmentSlotPicker } from './appointments/slots.tsx';
import { BarbersPage } from './barbers/barbers.tsx';
import { UnreadBadge } from './chats/chat-list.tsx';
import { chatListStore, refreshChats } from './chats/chats.ts';
import { ChatsView } from './chats/chats-view.tsx';
import { Dashboard } from './dashboard/dashboard.tsx';
import { SignedOutPage } from './entrance/entrance.tsx';
import { limits } from './limits.ts';
import { Link } from './link.tsx';
import { BarberPoleSpinner } from './pole.tsx';
import { getRefreshedSession } from './session/clients.ts';
import { type Session, sessionStore } from './session/session.ts';
import { useStore } from './store.ts';

export function App() {
  const current = useStore(sessionStore);
  return current === undefined ? <SignedOutPage /> : <Inside key={current.userId} session={current} />;
}

const allPlaces = {
  '/chats': 'Chats',
  '/barbers': 'Barbers',
  '/appointments': 'Appointments',
  '/dashboard': 'Dashboard',
  '/account': 'Account',
} as const;

function Inside({ session: current }: { readonly session: Session }) {
  const path = useStore(currentRoute);
  const places = Object.entries(allPlaces).filter(
    ([to]) => to !== '/dashboard' || current.userType !== 'customer',
  );
  const place = places.map(([to]) => to).find((each) => path === each || path.startsWith(`${each}/`));
  useEffect(() => {
    if (place === undefined)
      navigate(current.userType === 'customer' ? '/barbers' : '/chats', { replace: true });
  }, [place, current]);
  useRefreshing();
  const unread = (useStore(chatListStore) ?? []).reduce((sum, chat) => sum + chat.unread, 0);
  const part = path.split('/')[2];
  return (
    <div className="inside">
      <a className="skip" href="#main">
        Skip to content
      </a>
      <header className="top">
        <p className="brand">
          <BarberPoleSpinner /> Barbershop
        </p>
        <nav aria-label="Places">
          {places.map(([to, name]) => (
            <Link key={to} to={to} aria-current={place === to ? 'page' : undefined}>
              {name}
              {to === '/chats' && <UnreadBadge count={unread} max={99} />}
            </Link>
          ))}
        </nav>
      </header>
      <main id="main" tabIndex={-1}>
        {place === '/chats' && <ChatsView session={current} identifier={part} />}
        {place === '/barbers' &&
          (part === undefined ? (
            <BarbersPage session={current} />
          ) : (
            <AppointmentSlotPicker barberId={Number(part)} />
          ))}
        {place === '/appointments' &&
          (part === 'hours' ? (
            <WorkingHoursForm barberId={current.userId} />
          ) : (
            <AppointmentsPage session={current} />
          ))}
        {place === '/dashboard' && <Dashboard session={current} />}
        {place === '/account' && <AccountPage session={current} />}
      </main>
    </div>
  );
}

/** Refreshes the chat list and the token while the page is open. */
function useRefreshing(): void {
  useEffect(() => {
    const refresh = (): void => {
      if (document.visibilityState === 'visible') void refreshChats();
    };
    refresh();
    const timers = [
      setInterval(refresh, limits.chatsRefreshMs),
      setInterval(() => void getRefreshedSession(), limits.tokenCheckMs),
    ];
    document.addEventListener('visibilitychange', refresh);
    addEventListener('online', refresh);
    return () => {
      for (const timer of timers) clearInterval(timer);
      document.removeEventListener('visibilitychange', refresh);
      removeEventListener('online', refresh);
    };
  }, []);
}

import { useEffect } from 'react';
import { Account } from './account/account.tsx';
import { currentRoute, navigate } from './address.ts';
import { Appointments } from './appointments/appointments.tsx';
import { WorkingHours } from './appointments/hours.tsx';
import { Booking } from './appointments/slots.tsx';
import { Barbers } from './barbers/barbers.tsx';
import { UnreadBadge } from './chats/chat-list.tsx';
import { chats, refreshChats } from './chats/chats.ts';
import { ChatsView } from './chats/chats-view.tsx';
import { Dashboard } from './dashboard/dashboard.tsx';
import { SignedOutPage } from './entrance/entrance.tsx';
import { limits } from './limits.ts';
import { Link } from './link.tsx';
import { BarberPole } from './pole.tsx';
import { freshSession } from './session/clients.ts';
import { type Session, session } from './session/session.ts';
import { useStore } from './store.ts';

export function App() {
  const current = useStore(session);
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
  const unread = (useStore(chats) ?? []).reduce((sum, chat) => sum + chat.unread, 0);
  const part = path.split('/')[2];
  return (
    <div className="inside">
      <a className="skip" href="#main">
        Skip to content
      </a>
      <header className="top">
        <p className="brand">
          <BarberPole /> Barbershop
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
          (part === undefined ? <Barbers session={current} /> : <Booking barberId={Number(part)} />)}
        {place === '/appointments' &&
          (part === 'hours' ? (
            <WorkingHours barberId={current.userId} />
          ) : (
            <Appointments session={current} />
          ))}
        {place === '/dashboard' && <Dashboard session={current} />}
        {place === '/account' && <Account session={current} />}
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
      setInterval(() => void freshSession(), limits.tokenCheckMs),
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

import { Settings } from 'luxon';
import { type ReactNode, useEffect } from 'react';
import { AccountPage } from '../account/account.tsx';
import { UnopenedLinkNotice } from '../account/email.tsx';
import { BarbersPage } from '../barbers/barbers.tsx';
import { BookingPage } from '../booking/book.tsx';
import { UnreadBadge } from '../chats/chat-list.tsx';
import { chatListStore, refreshChats } from '../chats/chats.ts';
import { ChatsView } from '../chats/chats-view.tsx';
import { lazyComponent } from '../controls/lazy.tsx';
import { currentRoute } from '../foundation/address.ts';
import { currentLocale, messageStore } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useStore } from '../foundation/store.ts';
import { userWithSentLink } from '../session/account.ts';
import { getRefreshedSession } from '../session/clients.ts';
import { PasswordDialog } from '../session/fresh-session.tsx';
import type { Session } from '../session/session.ts';
import { DataGoneWarning } from '../shop/data-gone.tsx';
import { reloadShop, WithShop } from '../shop/shop.tsx';
import { MyVisitsPage } from '../visits/my-visits.tsx';
import { Frame, GoHome } from './frame.tsx';
import '../styles/signed-in.css';

// Only the pages of signed-in users load Luxon.
function followLanguage(): void {
  Settings.defaultLocale = currentLocale();
}
followLanguage();
messageStore.subscribe(followLanguage);

async function loadStaff() {
  const staff = await import('./staff.tsx');
  await staff.staffTranslationsLoaded;
  return staff;
}

const StaffPage = lazyComponent(() => loadStaff().then((staff) => staff.StaffPage));
const OwnerWarnings = lazyComponent(() => loadStaff().then((staff) => staff.OwnerWarnings));

/** The frame of a user, around a public page if one is given, and otherwise around one of their own. */
export function SignedIn({
  session,
  children,
}: {
  readonly session: Session;
  readonly children: ReactNode;
}) {
  const path = useStore(currentRoute);
  const unread = (useStore(chatListStore) ?? []).reduce((sum, chat) => sum + chat.unread, 0);
  // The account's own page says it already.
  const remindsOfLink = useStore(userWithSentLink) === session.userId && path !== '/account';
  useRefreshing();
  return (
    <Frame
      visitor={session.userType}
      chatBadge={<UnreadBadge count={unread} max={99} />}
      notices={
        <>
          {session.userType !== 'customer' && <DataGoneWarning />}
          {session.userType === 'admin' ? <OwnerWarnings /> : remindsOfLink && <UnopenedLinkNotice />}
        </>
      }
    >
      {children ?? privatePageAt(path, session)}
      <PasswordDialog session={session} />
    </Frame>
  );
}

function privatePageAt(path: string, session: Session): ReactNode {
  const [, place = '', part] = path.split('/');
  // These work while the booking service is down.
  if (place === 'chats') return <ChatsView session={session} identifier={part} />;
  if (place === 'account') return <AccountPage session={session} />;
  if (place === 'barbers' && part === undefined) return <BarbersPage session={session} />;

  if (session.userType !== 'customer') return <StaffPage path={path} session={session} />;

  const page = customerPageAt(place, part);
  return page ? <WithShop key={path}>{page}</WithShop> : <GoHome session={session} />;
}

function customerPageAt(place: string, part: string | undefined): ReactNode {
  if (place === 'barbers') return <BookingPage barberId={Number(part)} />;
  return place === 'appointments' ? <MyVisitsPage /> : undefined;
}

/** Refreshes the chat list, the shop and the token while the page is open. */
function useRefreshing(): void {
  useEffect(() => {
    const refresh = (): void => {
      if (document.visibilityState !== 'visible') return;
      void refreshChats();
      void reloadShop();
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

import { Fragment, type ReactNode, useEffect, useRef } from 'react';
import { currentFragment, currentRoute, navigate } from './address.ts';
import { UnreadBadge } from './chats/chat-list.tsx';
import { chatListStore, refreshChats } from './chats/chats.ts';
import { SignedOutPage } from './entrance/entrance.tsx';
import { limits } from './limits.ts';
import { Link } from './link.tsx';
import { placesByVisitor, privatePageAt, publicPageAt } from './routes.tsx';
import { getRefreshedSession } from './session/clients.ts';
import { type Session, sessionStore } from './session/session.ts';
import { CollisionDialog, PhoneCallDialog } from './settings/collisions.tsx';
import { OwnerWarnings } from './settings/warnings.tsx';
import { Brand, reloadShop, useShopState } from './shop.tsx';
import { useStore } from './store.ts';

export function App() {
  const session = useStore(sessionStore);
  const path = useStore(currentRoute);
  const token = useStore(currentFragment) || undefined;
  const { value: shop, hasFailed } = useShopState();
  // biome-ignore lint/correctness/useExhaustiveDependencies: each page starts with the shop as it is now.
  useEffect(() => void reloadShop(), [path]);

  const publicPage = publicPageAt(path, token);
  const page = publicPage && <Fragment key={`${path}#${token}`}>{publicPage}</Fragment>;
  if (session !== undefined)
    return (
      <SignedIn key={session.userId} session={session}>
        {page ?? privatePageAt(path, session)}
      </SignedIn>
    );
  if (page !== undefined) return <Frame visitor="guest">{page}</Frame>;

  if (shop === undefined && !hasFailed) return null;
  if (path === '/' && shop?.is_set_up)
    return <Frame visitor="guest">{publicPageAt('/book', undefined)}</Frame>;
  return <SignedOutPage />;
}

function SignedIn({
  session: { userType },
  children,
}: {
  readonly session: Session;
  readonly children: ReactNode;
}) {
  useRefreshing();
  useEffect(() => {
    if (children === undefined)
      navigate(Object.keys(placesByVisitor[userType])[0] ?? '/', { replace: true });
  }, [children, userType]);
  return (
    <Frame visitor={userType}>
      {children}
      <CollisionDialog />
      <PhoneCallDialog />
    </Frame>
  );
}

function Frame({
  visitor,
  children,
}: {
  readonly visitor: keyof typeof placesByVisitor;
  readonly children: ReactNode;
}) {
  const place = `/${useStore(currentRoute).split('/')[1]}`;
  const unread = (useStore(chatListStore) ?? []).reduce((sum, chat) => sum + chat.unread, 0);
  const main = useRef<HTMLElement>(null);
  return (
    <div className="inside">
      {/* A link to #main would replace the token in the address. */}
      <button type="button" className="skip" onClick={() => main.current?.focus()}>
        Skip to content
      </button>
      <header className="top" data-visitor={visitor}>
        <Brand />
        <nav aria-label="Places">
          {Object.entries(placesByVisitor[visitor]).map(([to, name]) => (
            <Link key={to} to={to} aria-current={place === to ? 'page' : undefined}>
              {name}
              {to === '/chats' && <UnreadBadge count={unread} max={99} />}
            </Link>
          ))}
        </nav>
      </header>
      {visitor === 'admin' && <OwnerWarnings />}
      <main ref={main} tabIndex={-1}>
        {children}
      </main>
    </div>
  );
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

import { type ReactNode, useEffect, useRef } from 'react';
import { translatable } from '../../languages/source.ts';
import { Dock } from '../controls/dock.tsx';
import { Link } from '../controls/link.tsx';
import { currentRoute, navigate } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { useStore } from '../foundation/store.ts';
import type { Session } from '../session/session.ts';
import { Brand } from '../shop/shop.tsx';
import { Footer } from './footer.tsx';

const ofStaff = {
  '/calendar': translatable('Calendar'),
  '/customers': translatable('Customers'),
  '/chats': translatable('Chats'),
  '/dashboard': translatable('Dashboard'),
};

/** The navigation of each kind of visitor. The first place is their home. */
const placesByVisitor: Readonly<Record<Session['userType'] | 'guest', Readonly<Record<string, string>>>> = {
  guest: { '/book': translatable('Book'), '/signin': translatable('Sign in') },
  customer: {
    '/book': translatable('Book'),
    '/appointments': translatable('Appointments'),
    '/barbers': translatable('Barbers'),
    '/chats': translatable('Chats'),
    '/account': translatable('Account'),
  },
  employee: { ...ofStaff, '/hours': translatable('Hours'), '/account': translatable('Account') },
  admin: { ...ofStaff, '/shop': translatable('Shop'), '/account': translatable('Account') },
};

/** Stands in for a page that this user does not have. */
export function GoHome({ session }: { readonly session: Session }) {
  const [home = '/'] = Object.keys(placesByVisitor[session.userType]);
  const path = useStore(currentRoute);
  useEffect(() => {
    if (path !== home) navigate(home, { replace: true });
  }, [path, home]);
  return null;
}

interface FrameProps {
  readonly visitor: keyof typeof placesByVisitor;
  readonly chatBadge?: ReactNode;
  /** Stands between the navigation and the page. */
  readonly notices?: ReactNode;
  readonly children: ReactNode;
}

export function Frame({ visitor, chatBadge, notices, children }: FrameProps) {
  const place = `/${useStore(currentRoute).split('/')[1]}`;
  const fillsScreen = place === '/chats' || place === '/calendar';
  const main = useRef<HTMLElement>(null);
  return (
    <div className="inside">
      {/* A link to #main would replace the token in the address. */}
      <button type="button" className="skip" onClick={() => main.current?.focus()}>
        {t('Skip to content')}
      </button>
      <header className="top" data-visitor={visitor}>
        <Brand />
        <nav aria-label={t('Places')}>
          {Object.entries(placesByVisitor[visitor]).map(([to, name]) => (
            <Link key={to} to={to} aria-current={place === to ? 'page' : undefined}>
              {t(name)}
              {to === '/chats' && chatBadge}
            </Link>
          ))}
        </nav>
      </header>
      {notices}
      <main ref={main} tabIndex={-1}>
        {children}
        {!fillsScreen && <Footer />}
      </main>
      <Dock />
    </div>
  );
}

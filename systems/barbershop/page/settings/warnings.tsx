import { limits } from '../limits.ts';
import { Link } from '../link.tsx';
import type { Session } from '../session/session.ts';
import { useShop, useShopState } from '../shop.tsx';
import { useStore } from '../store.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { reloadUndeliveredMails, undeliveredMailStore } from './undelivered-mails.tsx';

/** Says what is missing before customers can book. */
export function NextStep({ session }: { readonly session: Session }) {
  const { is_set_up: isSetUp, services, barbers } = useShop();
  if (session.userType !== 'admin') {
    if (barbers.some(({ id }) => id === session.userId)) return null;
    return (
      <p className="banner">
        Customers cannot book you yet. <Link to="/hours">Set your working hours</Link>
      </p>
    );
  }

  if (!isSetUp)
    return (
      <p className="banner">
        Step 1 of 3: <Link to="/shop">describe your shop</Link>.
      </p>
    );
  if (services.length === 0)
    return (
      <p className="banner">
        Step 2 of 3: <Link to="/shop/services">list what you offer</Link>.
      </p>
    );
  if (barbers.length > 0) return null;
  return (
    <p className="banner">
      Step 3 of 3: <Link to="/shop/team">invite your barbers</Link>, or{' '}
      <Link to="/hours">set your own hours</Link> if you cut hair too.
    </p>
  );
}

const isLocal = (url: string): boolean => ['localhost', '127.0.0.1'].includes(new URL(url).hostname);

/** What the owner must know on every page. */
export function OwnerWarnings() {
  const shop = useShopState().value;
  const { length: mailCount } = useStore(undeliveredMailStore);
  useAsyncValue(reloadUndeliveredMails, limits.appointmentsRefreshMs);
  if (shop === undefined) return null;

  const warnings = [
    mailCount > 0 && `${mailCount === 1 ? 'A mail was' : `${mailCount} mails were`} not delivered.`,
    shop.mode === 'open' && 'This shop is open: anybody can sign up as a barber.',
    shop.mail === 'off' && 'Mail is off: guests cannot book, and nobody gets mails.',
    isLocal(shop.public_url) &&
      !isLocal(location.origin) &&
      `Your links lead to ${shop.public_url}, which customers cannot reach.`,
  ].filter(Boolean);
  if (warnings.length === 0) return null;
  return (
    <aside className="warnings" aria-label="Warnings">
      {warnings.join(' ')} <Link to="/shop/access">{mailCount > 0 ? 'See why' : 'Change this'}</Link>
    </aside>
  );
}

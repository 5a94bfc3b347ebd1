import { Link, linkTo } from '../controls/link.tsx';
import { richText, t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useStore } from '../foundation/store.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import type { Session } from '../session/session.ts';
import { useShop, useShopState } from '../shop/shop.tsx';
import { reloadUndeliveredMails, undeliveredMailStore } from './undelivered-mails.tsx';

/** Says what is missing before customers can book. */
export function NextStep({ session }: { readonly session: Session }) {
  const { is_set_up: isSetUp, services, barbers } = useShop();
  if (session.userType !== 'admin') {
    if (barbers.some(({ id }) => id === session.userId)) return null;
    return (
      <p className="banner">
        {t('Customers cannot book you yet.')} <Link to="/hours">{t('Set your working hours')}</Link>
      </p>
    );
  }

  if (!isSetUp)
    return (
      <p className="banner">
        {richText('Step 1 of 3: <link>describe your shop</link>.', { link: linkTo('/shop') })}
      </p>
    );
  if (services.length === 0)
    return (
      <p className="banner">
        {richText('Step 2 of 3: <link>list what you offer</link>.', { link: linkTo('/shop/services') })}
      </p>
    );
  if (barbers.length > 0) return null;
  return (
    <p className="banner">
      {richText(
        'Step 3 of 3: <team>invite your barbers</team>, or <own>set your own hours</own> if you cut hair.',
        { team: linkTo('/shop/team'), own: linkTo('/hours') },
      )}
    </p>
  );
}

const isLocal = (url: string): boolean => ['localhost', '127.0.0.1'].includes(new URL(url).hostname);

/** What the owner must know on every page. */
export function OwnerWarnings() {
  const shop = useShopState().value;
  const { length: mailCount } = useStore(undeliveredMailStore);
  useAsyncValue(reloadUndeliveredMails, limits.appointmentsRefreshMs);
  const disk = useAsyncValue(bookingApi.disk, limits.appointmentsRefreshMs).value;
  if (shop === undefined) return null;

  const warnings = [
    mailCount > 0 &&
      t('{count, plural, one {A mail was} other {# mails were}} not delivered.', { count: mailCount }),
    shop.mode === 'open' && t('This shop is open: anybody can sign up as a barber.'),
    shop.mail === 'off' && t('Mail is off: guests cannot book, and nobody gets mails.'),
    isLocal(shop.public_url) &&
      !isLocal(location.origin) &&
      t('Your links lead to {url}, which customers cannot reach.', { url: shop.public_url }),
  ].filter(Boolean);
  if (warnings.length === 0 && !disk?.is_full) return null;
  return (
    <aside className="warnings" aria-label={t('Warnings')}>
      {disk?.is_full && (
        <b>
          {t(
            'The server’s disk is full or nearly full. Free some space, or bookings cannot be saved.',
          )}{' '}
        </b>
      )}
      {warnings.join(' ')}{' '}
      {warnings.length > 0 && (
        <Link to="/shop/access">{mailCount > 0 ? t('See why') : t('Change this')}</Link>
      )}
    </aside>
  );
}

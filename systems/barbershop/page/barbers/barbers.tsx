import { findOrStartChat } from '../chats/chats.ts';
import { ActionButton } from '../controls/actions.tsx';
import { navigate } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import type { Session } from '../session/session.ts';
import { PageHeading } from '../shop/title.tsx';
import { type Barber, BarberList, listBarbers } from './board.tsx';

/** Lists the barbers, to book or to chat with. */
export function BarbersPage({ session }: { readonly session: Session }) {
  const barbers = useAsyncValue(listBarbers);
  const isCustomer = session.userType === 'customer';
  return (
    <div className="sheet">
      <PageHeading>{t('Barbers')}</PageHeading>
      <p className="lead">
        {isCustomer ? t('Book a time, or ask about a style.') : t('The barbers of this shop.')}
      </p>
      <BarberList barbers={barbers} actions={(barber) => isCustomer && <BarberActions barber={barber} />} />
    </div>
  );
}

function BarberActions({ barber }: { readonly barber: Barber }) {
  const name = <span className="aside"> {barber.first_name}</span>;
  return (
    <div className="actions">
      <button type="button" onClick={() => navigate(`/book/${barber.id}`)}>
        {t('Book')}
        {name}
      </button>
      {!barber.needsBookingToChat && (
        <ActionButton run={async () => navigate(await findOrStartChat(barber.id))}>
          {t('Talk')}
          {name}
        </ActionButton>
      )}
    </div>
  );
}

import { useState } from 'react';
import type { Barber } from '../../contracts/authen.ts';
import { navigate } from '../address.ts';
import { findOrStartChat } from '../chats/chats.ts';
import { authenApi } from '../session/clients.ts';
import type { Session } from '../session/session.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncAction } from '../use-attempt.ts';
import { useAsyncValue } from '../use-loaded.ts';
import { BarberList, listBarbers } from './board.tsx';

/** Lists the barbers, to chat with or to rate. */
export function BarbersPage({ session }: { readonly session: Session }) {
  const barbers = useAsyncValue(listBarbers);
  const isCustomer = session.userType === 'customer';
  return (
    <div className="sheet">
      <PageHeading>Barbers</PageHeading>
      <p className="lead">
        {isCustomer ? 'Book a time, or ask about a style.' : 'Everybody who cuts hair here.'}
      </p>
      <BarberList
        barbers={barbers}
        actions={(barber) =>
          barber.id !== session.userId && (
            <BarberActions barber={barber} canChat={isCustomer} rated={barbers.reload} />
          )
        }
      />
    </div>
  );
}

interface BarberActionsProps {
  readonly barber: Barber;
  readonly canChat: boolean;
  readonly rated: () => void;
}

function BarberActions({ barber, canChat, rated }: BarberActionsProps) {
  const [isRating, setRating] = useState(false);
  const [thanks, setThanks] = useState('');
  const [problem, attempt] = useAsyncAction();
  const rate = (stars: number): Promise<void> =>
    attempt(async () => {
      setThanks('');
      await authenApi.rate({ user_id: `${barber.id}`, new_rating: `${stars}` });
      setRating(false);
      setThanks(`Thank you. You gave ${barber.first_name} ${stars} of 5 stars.`);
      rated();
    });
  const name = <span className="aside"> {barber.first_name}</span>;
  return (
    <div className="actions">
      {canChat && (
        <button type="button" onClick={() => navigate(`/barbers/${barber.id}`)}>
          Book{name}
        </button>
      )}
      {canChat && (
        <button
          type="button"
          onClick={() => attempt(async () => navigate(await findOrStartChat(barber.id)))}
        >
          Talk{name}
        </button>
      )}
      <button type="button" aria-expanded={isRating} onClick={() => setRating(!isRating)}>
        Rate{name}
      </button>
      {isRating && (
        <fieldset className="rate">
          <legend>How many stars for {barber.first_name}?</legend>
          {[1, 2, 3, 4, 5].map((stars) => (
            <button
              key={stars}
              type="button"
              onClick={() => rate(stars)}
              aria-label={`${stars} of 5 stars`}
            >
              ★
            </button>
          ))}
        </fieldset>
      )}
      <p role="status">{problem || thanks}</p>
    </div>
  );
}

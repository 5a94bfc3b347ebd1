import { useCallback, useMemo, useState } from 'react';
import { ActionButton } from '../actions.tsx';
import { ShopContact } from '../contact.tsx';
import { Modal } from '../modal.tsx';
import { EmptyStateNotice } from '../notice.tsx';
import { anonymousBookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop.tsx';
import { whenText } from '../shop-format.ts';
import { useStore } from '../store.ts';
import { PageHeading } from '../title.tsx';
import { AccountNeeded, Checkout, JoinWaitingList, type MailedNotice } from './checkout.tsx';
import { BarberChoice, barbersOffering, ServiceChoice } from './choices.tsx';
import { TimePicker } from './time-picker.tsx';

interface Wish {
  readonly serviceIds: number[];
  readonly barberId: number | undefined;
}

/** The shop's front page: services, a barber and a time. */
export function BookingPage({ barberId }: { readonly barberId?: number | undefined }) {
  const { barbers } = useShop();
  const [mailed, setMailed] = useState<MailedNotice>();
  // The choice is kept here, so that it outlasts the notice about the mail.
  const [wish, setWish] = useState<Wish>({ serviceIds: [], barberId });
  if (mailed !== undefined) {
    return (
      <div className="sheet narrow stack">
        <PageHeading>Check your mail</PageHeading>
        <p className="card">{mailed.text}</p>
        <p className="lead">
          No mail? Look in your spam folder, or contact us: <ShopContact />
        </p>
        <ActionButton
          run={async () => {
            await mailed.release?.();
            setMailed(undefined);
          }}
        >
          Wrong address? Start again
        </ActionButton>
        <button type="button" onClick={() => setMailed(undefined)}>
          Book another time
        </button>
      </div>
    );
  }

  return (
    <>
      <div className="hero">
        <div className="sheet">
          <PageHeading>Book an appointment</PageHeading>
          <p>
            <ShopContact />
          </p>
        </div>
      </div>
      <div className="sheet stack steps">
        {barbers.length === 0 ? (
          <EmptyStateNotice>Online booking is not open yet. Please come back soon.</EmptyStateNotice>
        ) : (
          <Steps wish={wish} change={(part) => setWish({ ...wish, ...part })} mailed={setMailed} />
        )}
      </div>
    </>
  );
}

function Steps({
  wish: { serviceIds, barberId },
  change,
  mailed,
}: {
  readonly wish: Wish;
  readonly change: (part: Partial<Wish>) => void;
  readonly mailed: (notice: MailedNotice) => void;
}) {
  const shop = useShop();
  const session = useStore(sessionStore);
  const barbers = barbersOffering(shop, serviceIds);
  const employeeId = barbers.find(({ id }) => id === barberId)?.id;
  const choice = useMemo(
    () => ({ service_ids: serviceIds, employee_id: employeeId }),
    [serviceIds, employeeId],
  );
  const load = useCallback((from: string) => anonymousBookingApi.times({ ...choice, from }), [choice]);
  const needsService = shop.services.length > 0 && serviceIds.length === 0;

  return (
    <>
      {session === undefined && shop.mail === 'off' && <AccountNeeded />}
      <ServiceChoice chosen={serviceIds} choose={(ids) => change({ serviceIds: ids })} />
      {barbers.length > 0 && (
        <BarberChoice barbers={barbers} chosen={employeeId} choose={(id) => change({ barberId: id })} />
      )}
      {barbers.length === 0 && (
        <p className="banner">No barber offers all of these. Book them separately.</p>
      )}
      {needsService && <p className="lead">Choose one or more services to see the free times.</p>}
      {!needsService && barbers.length > 0 && (
        <TimePicker
          load={load}
          confirm={(time, close) => (
            <Modal title={whenText(time)} close={close}>
              <Checkout {...{ choice, time, mailed }} />
            </Modal>
          )}
          whenFull={(date) => shop.mail !== 'off' && <JoinWaitingList {...{ choice, date, mailed }} />}
        />
      )}
    </>
  );
}

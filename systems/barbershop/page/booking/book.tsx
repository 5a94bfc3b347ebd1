import { useCallback, useMemo, useState } from 'react';
import type { Shop } from '../../contracts/shop.ts';
import type { Regular } from '../../contracts/visits.ts';
import { ShopContact } from '../contact.tsx';
import { t } from '../language.ts';
import { Modal } from '../modal.tsx';
import { EmptyStateNotice } from '../notice.tsx';
import { anonymousBookingApi } from '../session/clients.ts';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop.tsx';
import { whenText } from '../shop-format.ts';
import { useStore } from '../store.ts';
import { PageHeading } from '../title.tsx';
import { useAsyncValue } from '../use-loaded.ts';
import { AccountNeeded, type BookerState, Checkout, choiceText, JoinWaitingList } from './checkout.tsx';
import { BarberChoice, barbersOffering, ServiceChoice } from './choices.tsx';
import { WithShortcut } from './next-step.tsx';
import { type BookingOutcome, OutcomePage } from './outcome.tsx';
import { ForgetDeviceButton, loadRegular } from './regular.tsx';
import { TimePicker } from './time-picker.tsx';

interface Wish {
  readonly serviceIds: number[];
  readonly barberId: number | undefined;
  /** Set for a regular's usual choice, which is shown in place of the lists. */
  readonly isUsual?: boolean;
}

/** The shop's front page: services, a barber and a time. */
export function BookingPage({ barberId }: { readonly barberId?: number | undefined }) {
  const shop = useShop();
  const { value: regular, reload: reloadRegular } = useAsyncValue(loadRegular);
  const [outcome, finish] = useState<BookingOutcome>();
  // The choice and the typed text are kept here, so that they outlast a dialog and the outcome.
  const [wish, choose] = useState<Wish>();
  const [draft] = useState(() => new Map<string, string>());
  if (wish === undefined && regular !== undefined) choose(firstWishOf(shop, regular, barberId));

  if (outcome !== undefined) return <OutcomePage outcome={outcome} back={() => finish(undefined)} />;
  if (regular === undefined || wish === undefined) return null;

  return (
    <>
      <div className="hero">
        <div className="sheet">
          <PageHeading>{shop.face.title || t('Book an appointment')}</PageHeading>
          <p>
            <ShopContact />
          </p>
        </div>
      </div>
      <div className="sheet stack steps">
        {shop.barbers.length === 0 ? (
          <EmptyStateNotice>{t('Online booking is not open yet. Please come back soon.')}</EmptyStateNotice>
        ) : (
          <Steps
            wish={wish}
            change={(part) => choose({ ...wish, ...part })}
            booker={{ regular, reloadRegular, draft, finish }}
          />
        )}
        {regular && <ForgetDeviceButton done={reloadRegular} />}
      </div>
    </>
  );
}

/** A regular starts with their latest choice, as far as the shop still offers it. */
function firstWishOf(shop: Shop, regular: Regular | null, barberId: number | undefined): Wish {
  if (regular === null) return { serviceIds: [], barberId };

  const serviceIds = regular.service_ids.filter((id) => shop.services.some((each) => each.id === id));
  const isComplete = serviceIds.length > 0 || shop.services.length === 0;
  return { serviceIds, barberId: barberId || regular.employee_id, isUsual: isComplete };
}

interface StepsProps {
  readonly wish: Wish;
  readonly change: (part: Partial<Wish>) => void;
  readonly booker: BookerState;
}

function Steps({ wish: { serviceIds, barberId, isUsual }, change, booker }: StepsProps) {
  const shop = useShop();
  const session = useStore(sessionStore);
  const barbers = barbersOffering(shop, serviceIds);
  const employeeId = barbers.find(({ id }) => id === barberId)?.id;
  const choice = useMemo(
    () => ({ service_ids: serviceIds, employee_id: employeeId }),
    [serviceIds, employeeId],
  );
  const load = useCallback((from: string) => anonymousBookingApi.times({ ...choice, from }), [choice]);
  const usualName = isUsual ? booker.regular?.name : undefined;
  const needsService = shop.services.length > 0 && serviceIds.length === 0;

  return (
    <>
      {session === undefined && shop.mail === 'off' && <AccountNeeded />}
      {usualName !== undefined ? (
        <div className="card heading">
          <p>
            <b>{t('The same again, {name}?', { name: usualName })}</b>
            <br />
            {choiceText(shop, choice)}
          </p>
          <button type="button" onClick={() => change({ isUsual: false })}>
            {t('Change')}
          </button>
        </div>
      ) : (
        <ServiceChoice chosen={serviceIds} choose={(ids) => change({ serviceIds: ids })} isDescribed />
      )}
      {usualName === undefined && barbers.length > 0 && (
        <BarberChoice barbers={barbers} chosen={employeeId} choose={(id) => change({ barberId: id })} />
      )}
      {barbers.length === 0 && (
        <p className="banner">{t('No barber offers all of these. Book them separately.')}</p>
      )}
      {needsService && (
        <p className="banner next-step">{t('Choose one or more services to see the free times.')}</p>
      )}
      {!needsService && barbers.length > 0 && (
        <WithShortcut>
          <TimePicker
            load={load}
            confirm={(time, close) => (
              <Modal title={whenText(time)} close={close}>
                <Checkout {...{ choice, time, booker, close }} />
              </Modal>
            )}
            whenFull={(date) => shop.mail !== 'off' && <JoinWaitingList {...{ choice, date, booker }} />}
          />
        </WithShortcut>
      )}
    </>
  );
}

import { useState } from 'react';
import type { Regular } from '../../contracts/visits.ts';
import { lazyComponent } from '../controls/lazy.tsx';
import { EmptyStateNotice } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { Hero } from '../front/hero.tsx';
import { anonymousBookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { BarberStep } from './barber-step.tsx';
import { DetailsStep } from './details-step.tsx';
import type { BookingOutcome } from './outcome.tsx';
import { loadRegular } from './regular.tsx';
import { ServicesStep } from './services-step.tsx';
import { goToStep, type Step, useStepInAddress } from './steps.ts';
import { TimeStep } from './time-step.tsx';
import { useOutcome } from './use-outcome.ts';
import { useTabState } from './use-tab-state.ts';
import { firstWishOf, planOf, reachableStepOf, type Wish } from './wish.ts';

const OutcomePage = lazyComponent(() => import('./outcome.tsx').then((page) => page.OutcomePage));
const OwnHoldNotice = lazyComponent(() => import('./own-hold.tsx').then((page) => page.OwnHoldNotice));

/** The shop's front, and the steps of a booking: services, barber, time and details. */
export function BookingPage({ barberId }: { readonly barberId?: number | undefined }) {
  const { barbers } = useShop();
  const { value: regular, reload } = useAsyncValue(loadRegular);
  if (regular === undefined) return null;
  if (barbers.length > 0)
    return <BookingFlow barberId={barberId} regular={regular} reloadRegular={reload} />;

  return (
    <>
      <Hero />
      <div className="sheet">
        <EmptyStateNotice>{t('Online booking is not open yet. Please come back soon.')}</EmptyStateNotice>
      </div>
    </>
  );
}

interface BookingFlowProps {
  readonly barberId: number | undefined;
  readonly regular: Regular | null;
  readonly reloadRegular: () => void;
}

function BookingFlow({ barberId, regular, reloadRegular }: BookingFlowProps) {
  const shop = useShop();
  const named = useStepInAddress();
  const resumes = named !== undefined;
  const firstWish = firstWishOf(shop, regular, barberId);
  const [wish, setWish] = useTabState('barbershop.wish', firstWish, resumes);
  const { outcome, hold, setOutcome, replaceHold } = useOutcome(named);
  const [releaseCount, setReleaseCount] = useState(0);
  const [draft] = useState(() => new Map<string, string>());
  // A regular's usual choice leaves only the time to choose, as does a barber in a shop without services.
  const [firstStep] = useState<Step>(() =>
    firstWish.barberId !== undefined && planOf(shop, firstWish).canContinue ? 'time' : 'services',
  );

  const change = (part: Partial<Wish>): void => setWish({ ...wish, ...part });

  function finish(reached: BookingOutcome): void {
    setOutcome(reached);
    if (reached.kind === 'booked' || reached.kind === 'accepted') change({ time: undefined });
    goToStep('done', { replace: reached.kind !== 'waiting' });
  }

  async function release(): Promise<void> {
    if (hold === undefined) return;
    await anonymousBookingApi.releaseHold(hold.request);
    setOutcome(null);
    setReleaseCount((count) => count + 1);
  }

  const booker = { regular, reloadRegular, draft, finish, replaceHold, release };
  const plan = planOf(shop, wish);
  const step = reachableStepOf(named ?? firstStep, plan);
  // The held time cannot be quoted again, because it is taken.
  const isAtHeldTime = step === 'details' && hold !== undefined && hold.request.starts_at === plan.time;
  if (outcome !== null && (named === 'done' || isAtHeldTime))
    return <OutcomePage outcome={outcome} booker={booker} />;

  const props = { wish, plan, change, booker };
  return (
    <>
      {hold && <OwnHoldNotice {...hold} booker={booker} />}
      {step === 'services' && <ServicesStep {...props} />}
      {step === 'barber' && <BarberStep {...props} />}
      {/* A release frees a time, so the free ones are loaded again. */}
      {step === 'time' && <TimeStep key={releaseCount} {...props} isFirst={named === undefined} />}
      {step === 'details' && plan.time !== undefined && <DetailsStep {...props} time={plan.time} />}
    </>
  );
}

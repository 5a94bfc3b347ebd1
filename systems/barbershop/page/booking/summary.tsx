import type { Quote } from '../../contracts/visits.ts';
import { Docked } from '../controls/dock.tsx';
import { Icon, type IconName } from '../controls/icons.tsx';
import { richText, t } from '../foundation/language.ts';
import { servicesText, whenText } from '../shop/shop-format.ts';
import { durationText, priceText, termsAmong } from '../shop/terms.ts';
import { QuotedTerms } from './quoted-terms.tsx';
import type { Step } from './steps.ts';
import type { BookingPlan } from './wish.ts';

export interface SummaryProps {
  readonly step: Step;
  readonly plan: BookingPlan;
  /** The exact terms, which replace a range. */
  readonly quote?: Quote | undefined;
  readonly proceed?: () => void;
}

/** The choices so far: a card beside the step on a wide screen, and a bar below it on a narrow one. */
export function BookingSummary({ step, plan, quote, proceed }: SummaryProps) {
  const { services, candidates, canContinue } = plan;
  const barber = plan.barber ?? candidates.find(({ id }) => id === quote?.employee_id);
  const barbers = barber === undefined ? candidates : [barber];
  const terms = quote === undefined ? termsAmong(barbers, services) : [quote];
  const barberName = barber?.name ?? (step === 'time' || step === 'details' ? t('Any barber') : undefined);
  const time = step === 'details' ? plan.time : undefined;

  const hint = !canContinue && (
    <p className={plan.obstacle ? 'problem' : 'hint'}>
      {plan.obstacle ?? t('Choose one or more services.')}
    </p>
  );
  const price = <b>{priceText(terms)}</b>;
  const brief =
    quote && time ? (
      <QuotedTerms quote={quote} services={servicesText(plan)} time={time} />
    ) : (
      <>
        <p>
          {price} <small>· {durationText(terms)}</small>
        </p>
        <small>{[servicesText(plan), barberName].filter(Boolean).join(' · ')}</small>
      </>
    );
  const button = proceed && (
    <button type="button" className="main" disabled={!canContinue} onClick={proceed}>
      {t('Continue')}
    </button>
  );

  return (
    <>
      <section className="panel order" aria-label={t('Your booking')}>
        <h2>{t('Your booking')}</h2>
        {hint || (
          <div className="stack" aria-live="polite">
            <ul className="facts">
              {services.map((service) => (
                <li key={service.id}>
                  <Icon name="scissors" /> <span>{service.name}</span>{' '}
                  {services.length > 1 && <small>{priceText(termsAmong(barbers, [service]))}</small>}
                </li>
              ))}
              {barberName && <Fact icon="person">{barberName}</Fact>}
              {time && <Fact icon="calendar">{whenText(time)}</Fact>}
              <Fact icon="clock">{durationText(terms)}</Fact>
            </ul>
            <p className="heading sum">
              <span>{t('Total')}</span>{' '}
              {quote ? <small>{richText('{price}, paid at the shop', { price })}</small> : price}
            </p>
          </div>
        )}
        {button}
      </section>
      <Docked>
        <section className="order-bar" data-step={step} aria-label={t('Your booking')}>
          <div aria-live="polite">{hint || brief}</div>
          {button}
        </section>
      </Docked>
    </>
  );
}

function Fact({ icon, children }: { readonly icon: IconName; readonly children: string }) {
  return (
    <li>
      <Icon name={icon} /> {children}
    </li>
  );
}

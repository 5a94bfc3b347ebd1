import { Icon } from '../controls/icons.tsx';
import { t } from '../foundation/language.ts';
import { NextTime, useNextTimes } from '../front/next-times.tsx';
import { Portrait } from '../front/portrait.tsx';
import { Rating } from '../front/team.tsx';
import { durationText, priceText, termsAmong } from '../shop/terms.ts';
import { StepLayout } from './step-layout.tsx';
import { goToStep } from './steps.ts';
import { useChoice } from './use-choice.ts';
import type { StepProps, Wish } from './wish.ts';

export function BarberStep({ wish, plan, change }: StepProps) {
  const { candidates, services } = plan;
  const nextTimeOf = useNextTimes(useChoice(plan).service_ids);
  const options = candidates.length > 1 ? [undefined, ...candidates] : candidates;

  function choose(barberId: Wish['barberId']): void {
    change({ barberId, isBarberFirst: false });
    goToStep('time');
  }

  return (
    <StepLayout step="barber" title={t('Choose a barber')} plan={plan}>
      <fieldset className="panel picks" aria-label={t('Barbers')}>
        {options.map((barber) => {
          const id = barber?.id ?? 'anyone';
          const terms = termsAmong(barber ? [barber] : candidates, services);
          return (
            <button key={id} type="button" aria-current={id === wish.barberId} onClick={() => choose(id)}>
              {barber ? (
                <Portrait barber={barber} />
              ) : (
                <span className="portrait">
                  <Icon name="people" />
                </span>
              )}
              <span className="what">
                <b>
                  {barber?.name ?? t('Anyone')} {barber && <Rating barber={barber} />}
                </b>{' '}
                <NextTime start={nextTimeOf(barber?.id)} />
              </span>{' '}
              <span className="terms">
                <b>{priceText(terms)}</b> <small>{durationText(terms)}</small>
              </span>
              <Icon name="next" />
            </button>
          );
        })}
      </fieldset>
    </StepLayout>
  );
}

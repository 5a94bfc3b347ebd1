import { useCallback } from 'react';
import { t } from '../foundation/language.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import { useShop } from '../shop/shop.tsx';
import { servicesText, shopDateOf } from '../shop/shop-format.ts';
import type { BookerProps } from './booker.tsx';
import { JoinWaitingList } from './join-waiting-list.tsx';
import { ForgetDeviceButton } from './regular.tsx';
import { StepLayout } from './step-layout.tsx';
import { goToStep } from './steps.ts';
import { TimePicker } from './time-picker.tsx';
import { useChoice } from './use-choice.ts';
import type { StepProps } from './wish.ts';

/** `isFirst` is set if the page has made the earlier choices. */
export function TimeStep({
  plan,
  change,
  booker,
  isFirst,
}: StepProps & BookerProps & { readonly isFirst: boolean }) {
  const { mail } = useShop();
  const choice = useChoice(plan);
  const load = useCallback((from: string) => anonymousBookingApi.times({ ...choice, from }), [choice]);
  const regular = isFirst ? booker.regular : null;
  const services = servicesText(plan);

  function choose(time: string): void {
    change({ time });
    goToStep('details');
  }

  return (
    <StepLayout step="time" title={t('Choose a time')} plan={plan}>
      {regular && (
        <div className="panel chosen">
          <p className="what">
            <b>{t('The same again, {name}?', { name: regular.name })}</b>{' '}
            <small>
              {plan.barber
                ? t('{services} with {barber}', { services, barber: plan.barber.name })
                : t('{services} with any barber', { services })}
            </small>
          </p>
          <button type="button" className="plain" onClick={() => goToStep('services')}>
            {t('Change')}
          </button>
        </div>
      )}
      <TimePicker
        load={load}
        chosen={plan.time}
        choose={choose}
        firstDate={plan.time && shopDateOf(plan.time)}
        whenFull={(date) => mail !== 'off' && <JoinWaitingList {...{ choice, date, booker }} />}
      />
      {regular && <ForgetDeviceButton done={booker.reloadRegular} />}
    </StepLayout>
  );
}

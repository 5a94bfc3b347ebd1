import { useRef } from 'react';
import type { ShopBarber } from '../../contracts/shop.ts';
import { t } from '../foundation/language.ts';
import { Hero } from '../front/hero.tsx';
import { jumpTo } from '../front/jump-to.ts';
import { OpeningHours } from '../front/opening-hours.tsx';
import { Portrait } from '../front/portrait.tsx';
import { ServiceMenu } from '../front/service-menu.tsx';
import { Team } from '../front/team.tsx';
import { sessionStore } from '../session/session.ts';
import { useShop } from '../shop/shop.tsx';
import { barbersOffering } from '../shop/terms.ts';
import { AccountNeeded, type BookerProps } from './booker.tsx';
import { ForgetDeviceButton } from './regular.tsx';
import { StepLayout } from './step-layout.tsx';
import { goToStep } from './steps.ts';
import { type StepProps, wishOfBarber } from './wish.ts';

/** The shop's front, which is also the first step. */
export function ServicesStep({ wish, plan, change, booker }: StepProps & BookerProps) {
  const shop = useShop();
  const menu = useRef<HTMLElement>(null);
  const first = wish.isBarberFirst ? plan.barber : undefined;
  const hasBarber = first !== undefined || shop.barbers.length === 1;
  const hasServices = shop.services.length > 0;
  const team = shop.barbers.filter(
    (barber) =>
      !hasServices || shop.services.some((service) => barbersOffering([barber], [service]).length > 0),
  );

  function beginWith(barber: ShopBarber): void {
    change(wishOfBarber(shop, barber, wish.serviceIds));
    if (plan.canContinue && plan.candidates.includes(barber)) {
      goToStep('time');
      return;
    }
    jumpTo(menu.current);
  }

  return (
    <>
      <Hero />
      <StepLayout
        step="services"
        plan={plan}
        proceed={() => goToStep(hasBarber ? 'time' : 'barber')}
        besides={<OpeningHours />}
      >
        {sessionStore.value === undefined && shop.mail === 'off' && <AccountNeeded />}
        {hasServices && (
          <section className="stack menus" ref={menu} tabIndex={-1}>
            <h2>{t('Choose your services')}</h2>
            {first && (
              <div className="panel chosen">
                <Portrait barber={first} />
                <b>{t('With {barber}', { barber: first.name })}</b>
                <button
                  type="button"
                  className="plain"
                  onClick={() => change({ barberId: undefined, isBarberFirst: false })}
                >
                  {t('All barbers')}
                </button>
              </div>
            )}
            <ServiceMenu
              barbers={first ? [first] : team}
              chosen={wish.serviceIds}
              choose={(serviceIds) => change({ serviceIds })}
            />
          </section>
        )}
        <Team barbers={team} choose={beginWith} />
        {booker.regular && <ForgetDeviceButton done={booker.reloadRegular} />}
      </StepLayout>
    </>
  );
}

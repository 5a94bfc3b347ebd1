import type { ShopBarber } from '../../contracts/shop.ts';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { ratingText } from '../shop/shop-format.ts';
import { jumpTo } from './jump-to.ts';
import { NextTime, useNextTimes } from './next-times.tsx';
import { Portrait } from './portrait.tsx';

interface TeamProps {
  readonly barbers: readonly ShopBarber[];
  readonly choose: (barber: ShopBarber) => void;
}

const sectionId = 'team';

/** Leads past a long list of services to the barbers. */
export function TeamShortcut({ barbers }: Pick<TeamProps, 'barbers'>) {
  return (
    <button type="button" className="faces" onClick={() => jumpTo(document.getElementById(sectionId))}>
      {barbers.slice(0, limits.shortcutPortraitsMax).map((barber) => (
        <Portrait key={barber.id} barber={barber} />
      ))}
      {t('Barbers')}
    </button>
  );
}

export function Team({ barbers, choose }: TeamProps) {
  const nextTimeOf = useNextTimes();
  return (
    <section className="stack" id={sectionId} tabIndex={-1}>
      <div className="heading">
        <h2>{t('Our barbers')}</h2>
        <small className="free">{t('Next free time')}</small>
      </div>
      <div className="team">
        {barbers.map((barber) => (
          <button key={barber.id} type="button" className="panel" onClick={() => choose(barber)}>
            <Portrait barber={barber} />
            <b>{barber.name}</b> <Rating barber={barber} /> <NextTime start={nextTimeOf(barber.id)} />
          </button>
        ))}
      </div>
    </section>
  );
}

export const Rating = ({ barber: { rating } }: { readonly barber: ShopBarber }) =>
  Number(rating) > 0 && <small className="rating">★ {ratingText(rating)}</small>;

import { type ReactNode, useCallback } from 'react';
import type { Report } from '../../contracts/shop.ts';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { UnmarkedVisits } from '../desk/unmarked.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { unlessGone } from '../shop/end-page.tsx';
import { useShop } from '../shop/shop.tsx';
import { moneyText, nameText, numberText } from '../shop/shop-format.ts';
import { RevenueCharts } from './chart.tsx';
import { type Range, refreshMsOf } from './range.ts';

const revenueText = (revenue: Report['services'][number]['revenue']): string =>
  revenue.map(({ amount, currency }) => moneyText(amount, currency)).join(' + ') || moneyText(0);
const hoursText = (minutes: number): string => numberText(minutes / 60, 1);

/** Services, and how full the barbers' hours were, straight from the calendar. */
export function BookingFigures({ range }: { readonly range: Range }) {
  const { mode } = useShop();
  const loaded = useAsyncValue(
    useCallback(() => unlessGone(bookingApi.report(range)), [range]),
    refreshMsOf(range),
  );
  if (loaded.value === undefined || loaded.hasFailed) return <LoadingPlaceholder loaded={loaded} />;
  if (loaded.value === null)
    return <p className="lead">{t('Choose a year or less to see revenue, services and hours.')}</p>;

  const { services, barbers } = loaded.value;
  return (
    <div className="charts figures">
      <UnmarkedVisits changed={loaded.reload} />
      {mode === 'managed' && <Takings report={loaded.value} />}
      {mode === 'managed' && <RevenueCharts report={loaded.value} {...range} />}
      <section className="card stack">
        <h2>{t('How full the hours were')}</h2>
        {barbers.length === 0 && <p className="lead">{t('Nobody worked on these days.')}</p>}
        {barbers.map(({ id, name, booked_minutes: booked, open_minutes: open, revenue }) => (
          <Bar
            key={id}
            name={name}
            share={booked / open}
            figure={open > 0 ? `${Math.round((100 * booked) / open)} %` : '–'}
          >
            {t('{booked} of {open} hours', { booked: hoursText(booked), open: hoursText(open) })} ·{' '}
            {revenueText(revenue)}
          </Bar>
        ))}
      </section>
      <section className="card stack">
        <h2>{t('Services')}</h2>
        {services.length === 0 && <p className="lead">{t('Nothing was booked for these days.')}</p>}
        {services.map(({ name, booked, completed, revenue }) => (
          <Bar
            key={name}
            name={name}
            share={booked / (services[0]?.booked ?? 1)}
            figure={revenueText(revenue)}
          >
            {t('{booked} booked · {completed} completed', { booked, completed })}
          </Bar>
        ))}
      </section>
    </div>
  );
}

function Takings({ report: { barbers, total } }: { readonly report: Report }) {
  return (
    <section className="card stack">
      <h2>{t('Revenue')}</h2>
      {[...barbers, { ...total, id: 0, name: t('Total') }].map((row) => (
        <div key={row.id} className={row.id === 0 ? 'sum' : undefined}>
          <p className="heading">
            <span>{nameText(row.name)}</span> <b>{revenueText(row.revenue)}</b>
          </p>
          <small>
            {t('{completed} completed · {cancelled} cancelled · {missed} missed', {
              completed: row.completed,
              cancelled: row.cancelled,
              missed: row.no_shows,
            })}
          </small>
        </div>
      ))}
    </section>
  );
}

function Bar({
  name,
  share,
  figure,
  children,
}: {
  readonly name: string;
  readonly share: number;
  readonly figure: string;
  readonly children: ReactNode;
}) {
  return (
    <div>
      <p className="heading">
        <span>{nameText(name)}</span> <b>{figure}</b>
      </p>
      <div className="bar">
        <div style={{ width: `${Number.isFinite(share) ? Math.min(100, 100 * share) : 0}%` }} />
      </div>
      <small>{children}</small>
    </div>
  );
}

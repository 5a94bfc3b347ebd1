import { useCallback, useState } from 'react';
import type { BarberReport, BarbersReport } from '../../contracts/analytics.ts';
import { ErrorMessage } from '../controls/form.tsx';
import { EmptyStateNotice, LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncAction } from '../foundation/use-attempt.ts';
import { type AsyncValueState, useAsyncValue } from '../foundation/use-loaded.ts';
import { analyticsApi, patientBookingApi } from '../session/clients.ts';
import type { Session } from '../session/session.ts';
import { shopSettings, useShop } from '../shop/shop.tsx';
import { clockText, dayText, plusDays, shopToday } from '../shop/shop-format.ts';
import { PageHeading } from '../shop/title.tsx';
import { BookingFigures } from './bookings.tsx';
import { type BarberChartSeries, BarberMetricCharts } from './chart.tsx';
import { formatMetric, metricLabels, useMetricNames } from './columns.ts';
import { BarberComparison, barberNameOf } from './comparison.tsx';
import { type Range, refreshMsOf } from './range.ts';

const daysAgo = (days: number): string => plusDays(shopToday(), -days);
const inShopZone = (range: Range): Range & { time_zone: string } => ({
  ...range,
  time_zone: shopSettings()?.time_zone ?? '',
});

/** An admin compares all barbers, and a barber sees their own statistics. */
export function Dashboard({ session }: { readonly session: Session }) {
  const [range, setRange] = useState<Range>({ from: daysAgo(limits.dashboardDays - 1), to: daysAgo(0) });
  const [problem, attempt] = useAsyncAction();
  const isAdmin = session.userType === 'admin';
  const isManaged = useShop().mode === 'managed';
  const downloadTable = async (): Promise<void> =>
    isManaged
      ? saveCsv(await patientBookingApi.exportReport(range), 'revenue', range)
      : download(range, isAdmin ? undefined : session.userId);
  const isValid = range.from.length === 10 && range.to.length === 10 && range.from <= range.to;
  return (
    <div className="sheet dashboard">
      <PageHeading>{isAdmin ? t('Dashboard') : t('Your statistics')}</PageHeading>
      <div className="range">
        {(['from', 'to'] as const).map((end) => (
          <label key={end}>
            {end === 'from' ? t('From') : t('To')}
            <input
              type="date"
              value={range[end]}
              onChange={({ target }) => setRange({ ...range, [end]: target.value })}
            />
          </label>
        ))}
        <button type="button" disabled={!isValid} onClick={() => attempt(downloadTable)}>
          {t('Download CSV')}
        </button>
        {isAdmin && (
          <button
            type="button"
            disabled={!isValid}
            onClick={() => attempt(async () => (await downloads()).downloadAppointments(range))}
          >
            {t('Export appointments')}
          </button>
        )}
      </div>
      <ErrorMessage>{isValid ? problem : t('Choose two dates, the earlier one first.')}</ErrorMessage>
      {isValid && <BookingFigures range={range} />}
      <h2>{isManaged ? t('Ratings and chats') : t('Revenue and chats')}</h2>
      {isValid &&
        (isAdmin ? <AllBarbers range={range} /> : <OneBarber id={session.userId} range={range} />)}
    </div>
  );
}

function AllBarbers({ range }: { readonly range: Range }) {
  const [chosen, setChosen] = useState<readonly (number | undefined)[]>();
  const load = useCallback(async () => {
    const report = (await analyticsApi.barbers(inShopZone(range))) as BarbersReport;
    const ids = report.barbers.toSorted((a, b) => b.revenue - a.revenue).map((each) => each.employee_id);
    const slots = chosen ?? Array.from({ length: limits.chartedBarbersMax }, (_, slot) => ids[slot]);
    const charted = slots.map((id) => ids.find((each) => each === id));
    const reports = await Promise.all(charted.map((id) => (id === undefined ? null : reportOf(id, range))));
    const series = reports.flatMap((each, slot): BarberChartSeries[] =>
      each === null ? [] : [{ report: each, slot }],
    );
    return { ...report, range, charted, series };
  }, [range, chosen]);
  const loaded = useAsyncValue(load, refreshMsOf(range));
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;
  const { barbers, series } = loaded.value;
  const charted = (chosen ?? loaded.value.charted).map((id) =>
    barbers.some((each) => each.employee_id === id) ? id : undefined,
  );
  const toggle = (id: number): void =>
    setChosen(
      charted.includes(id)
        ? charted.with(charted.indexOf(id), undefined)
        : charted.with(charted.indexOf(undefined), id),
    );
  return (
    <>
      <AsOf loaded={loaded} />
      {barbers.length === 0 ? (
        <EmptyStateNotice>{t('There are no barbers yet.')}</EmptyStateNotice>
      ) : (
        <BarberComparison {...{ barbers, charted, toggle }} />
      )}
      <ul className="legend">
        {series.map(({ report, slot }) => (
          <li key={slot}>
            <svg viewBox="0 0 32 4" data-slot={slot} aria-hidden="true">
              <polyline points="0,2 32,2" />
            </svg>
            {barberNameOf(report)}
          </li>
        ))}
      </ul>
      {series.length > 0 && <BarberMetricCharts series={series} {...loaded.value.range} />}
    </>
  );
}

function OneBarber({ id, range }: { readonly id: number; readonly range: Range }) {
  const metricNames = useMetricNames();
  const load = useCallback(async () => {
    const report = await reportOf(id, range);
    return { as_of: report?.as_of ?? null, report, range };
  }, [id, range]);
  const loaded = useAsyncValue(load, refreshMsOf(range));
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;
  const { report } = loaded.value;
  if (report === null)
    return <EmptyStateNotice>{t('Your statistics will be here in a moment.')}</EmptyStateNotice>;
  return (
    <>
      <AsOf loaded={loaded} />
      <dl className="totals">
        {metricNames.map((name) => (
          <div key={name}>
            <dt>{t(metricLabels[name])}</dt>
            <dd>{formatMetric(report, name)}</dd>
          </div>
        ))}
      </dl>
      <BarberMetricCharts series={[{ report, slot: 0 }]} {...loaded.value.range} />
    </>
  );
}

function AsOf({ loaded }: { readonly loaded: AsyncValueState<Pick<BarbersReport, 'as_of'>> }) {
  const at = loaded.value?.as_of;
  const updated = at
    ? t('Updated: {day}, {time}.', { day: dayText(at), time: clockText(at) })
    : t('Earlier data is still being loaded.');
  return (
    <p className="lead">
      {updated}{' '}
      <span className="problem" role="alert">
        {loaded.hasFailed && t('These statistics could not be refreshed, and may be for other dates.')}
      </span>
    </p>
  );
}

/** Returns null for a barber whom the warehouse does not have yet, or any more. */
async function reportOf(id: number, range: Range): Promise<BarberReport | null> {
  const found = await analyticsApi.barber.result({ ...inShopZone(range), id: `${id}` });
  return found.ok ? (found.value as BarberReport) : null;
}

/** Downloads the CSV file. It is fetched first, because a plain link cannot send the token. */
async function download(range: Range, id: number | undefined): Promise<void> {
  const query = { ...inShopZone(range), format: 'csv' };
  const csv = await (id === undefined
    ? analyticsApi.barbers(query)
    : analyticsApi.barber({ ...query, id: `${id}` }));
  await saveCsv(csv as Response, 'barbershop', range);
}

const downloads = () => import('../transfer/downloads.ts');

const saveCsv = async (csv: Response, name: string, range: Range): Promise<void> =>
  (await downloads()).saveReport(csv, `${name}-${range.from}-${range.to}`);

import type { BarberReport } from '../../contracts/analytics.ts';
import type { Report } from '../../contracts/shop.ts';
import { translatable } from '../../languages/source.ts';
import { currentLocale, t } from '../foundation/language.ts';
import { useShop } from '../shop/shop.tsx';
import { moneyText, numberText } from '../shop/shop-format.ts';
import { formatDuration } from './columns.ts';

const dayMs = 86_400_000;
type Point = readonly [atMs: number, value: number];
type Days = BarberReport['days'];

export interface BarberChartSeries {
  readonly report: BarberReport;
  /** The series' index, which selects its colour and dash pattern. */
  readonly slot: number;
}

interface Measure {
  readonly title: string;
  /** A managed shop takes these figures from its books, and not from the warehouse. */
  readonly isInBooks?: boolean;
  readonly format: (value: number) => string;
  points(days: Days, fromMs: number, toMs: number): Point[];
}

/** A report lists only days with activity, so the days on either side of each gap are added as zeros. */
const perDay =
  <Day extends { readonly date: string }>(count: (day: Day) => number) =>
  (days: readonly Day[], fromMs: number, toMs: number): Point[] => {
    const values = new Map(days.map((day) => [Date.parse(day.date), count(day)]));
    const times = new Set([
      fromMs,
      toMs,
      ...[...values.keys()].flatMap((at) => [at - dayMs, at, at + dayMs]),
    ]);
    return [...times]
      .filter((atMs) => atMs >= fromMs && atMs <= toMs)
      .sort((one, other) => one - other)
      .map((atMs) => [atMs, values.get(atMs) ?? 0]);
  };

function runningTotal(points: readonly Point[]): Point[] {
  let total = 0;
  return points.map(([atMs, value]) => {
    total += value;
    return [atMs, total];
  });
}

const measures: readonly Measure[] = [
  {
    title: translatable('Revenue, running total'),
    isInBooks: true,
    format: (amount: number) => moneyText(amount),
    points: (...given) => runningTotal(perDay((day: Days[number]) => day.revenue)(...given)),
  },
  {
    title: translatable('Appointments per day'),
    isInBooks: true,
    format: numberText,
    points: perDay((day) => day.appointments),
  },
  {
    title: translatable('Messages per day'),
    format: numberText,
    points: perDay((day) => day.messages_sent + day.messages_received),
  },
  {
    title: translatable('Median response'),
    format: formatDuration,
    points: (days) =>
      days.flatMap(({ date, median_response_s: value }): Point[] =>
        value === null ? [] : [[Date.parse(date), value]],
      ),
  },
];

interface ChartsProps {
  readonly series: readonly BarberChartSeries[];
  readonly from: string;
  readonly to: string;
}

export function BarberMetricCharts({ series, from, to }: ChartsProps) {
  const { mode } = useShop();
  const linesOf = (measure: Measure): Line[] =>
    series.map(({ report, slot }) => ({
      name: report.first_name,
      slot,
      points: measure.points(report.days, Date.parse(from), Date.parse(to)),
    }));
  return (
    <div className="charts">
      {measures
        .filter(({ isInBooks }) => mode === 'open' || !isInBooks)
        .map((measure) => (
          <Chart
            key={measure.title}
            lines={linesOf(measure)}
            measure={{ ...measure, title: t(measure.title) }}
            {...{ from, to }}
          />
        ))}
    </div>
  );
}

/** The running total of the books, with a chart for each currency. */
export function RevenueCharts({
  report,
  from,
  to,
}: Omit<ChartsProps, 'series'> & { readonly report: Report }) {
  return report.total.revenue.map(({ currency }) => {
    const amountOf = (day: Report['days'][number]): number =>
      day.revenue.find((each) => each.currency === currency)?.amount ?? 0;
    const points = runningTotal(perDay(amountOf)(report.days, Date.parse(from), Date.parse(to)));
    const measure = {
      title: t('Revenue in {currency}, running total', { currency }),
      format: (amount: number) => moneyText(amount, currency),
    };
    return (
      <Chart key={currency} lines={[{ name: t('Total'), slot: 0, points }]} {...{ measure, from, to }} />
    );
  });
}

interface Line {
  readonly name: string;
  readonly slot: number;
  readonly points: readonly Point[];
}

interface ChartProps extends Omit<ChartsProps, 'series'> {
  readonly measure: Pick<Measure, 'title' | 'format'>;
  readonly lines: readonly Line[];
}

const dateText = (atMs: number): string =>
  new Date(atMs).toLocaleDateString(currentLocale(), { month: 'short', day: 'numeric', timeZone: 'UTC' });

function Chart({ measure, lines, from, to }: ChartProps) {
  const fromMs = Date.parse(from);
  const toMs = Date.parse(to);

  const peakOf = (points: readonly Point[]) => points.reduce((peak, [, value]) => Math.max(peak, value), 0);
  const peak = Math.max(0, ...lines.map(({ points }) => peakOf(points)));
  const unit = measure.format !== formatDuration || peak < 120 ? 1 : peak < 7_200 ? 60 : 3_600;
  const top = 2 * unit * roundUp(peak / unit / 2);
  const place = ([atMs, value]: Point): string =>
    `${toMs === fromMs ? 50 : (100 * (atMs - fromMs)) / (toMs - fromMs)},${100 - (100 * value) / top}`;
  const peaks = lines.map(({ name, points }) =>
    t('{name} up to {peak}', { name, peak: measure.format(peakOf(points)) }),
  );
  return (
    <figure className="chart">
      <figcaption>{measure.title}</figcaption>
      <div className="values" aria-hidden="true">
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{value === 0 ? 0 : measure.format(value)}</span>
        ))}
      </div>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img">
        <title>{`${measure.title}: ${peaks.join(', ')}`}</title>
        <path className="grid" d="M0,0H100M0,50H100M0,100H100" />
        {lines.map(({ slot, points }) => (
          <g key={slot} data-slot={slot}>
            <polyline points={points.map(place).join(' ')} />
            {points.length === 1 && <path className="dot" d={`M${points.map(place)}h0`} />}
          </g>
        ))}
      </svg>
      <div className="dates" aria-hidden="true">
        <span>{dateText(fromMs)}</span>
        <span>{dateText(toMs)}</span>
      </div>
    </figure>
  );
}

/** Rounds up to a whole number with one significant digit. */
function roundUp(value: number): number {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(value)));
  return Math.max(1, Math.ceil(value / step) * step);
}

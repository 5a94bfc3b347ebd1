import { useState } from 'react';
import type { BarberMetrics, BarberMetricsRow } from '../../contracts/analytics.ts';
import { translatable } from '../../languages/source.ts';
import { t } from '../foundation/language.ts';
import { ratingText } from '../shop/shop-format.ts';
import { formatMetric, metricLabels, useMetricNames } from './columns.ts';

type Column = keyof BarberMetrics | 'name' | 'rating';
const titles: Readonly<Record<Column, string>> = {
  name: translatable('Barber'),
  rating: translatable('Rating'),
  ...metricLabels,
};

export const barberNameOf = (barber: BarberMetricsRow): string =>
  `${barber.first_name} ${barber.last_name}`;

interface ComparisonProps {
  readonly barbers: readonly BarberMetricsRow[];
  /** The ids of the barbers in the charts, by series index. An unused index holds undefined. */
  readonly charted: readonly (number | undefined)[];
  readonly toggle: (id: number) => void;
}

/**
 * Compares all barbers in a table. A click on a column's title sorts by it, and another click reverses the
 * order.
 */
export function BarberComparison({ barbers, charted, toggle }: ComparisonProps) {
  const metricNames = useMetricNames();
  const [by, setBy] = useState<Column>(metricNames[0] ?? 'name');
  const [isDescending, setDescending] = useState(true);
  const sortBy = (column: Column): void => {
    setBy(column);
    setDescending(column === by ? !isDescending : column !== 'name');
  };
  const sorted = barbers.toSorted((one, other) => {
    const sign = isDescending ? -1 : 1;
    if (by === 'name') return sign * barberNameOf(one).localeCompare(barberNameOf(other));
    // A missing value comes last in both directions.
    if (one[by] === null || other[by] === null)
      return Number(one[by] === null) - Number(other[by] === null);
    return sign * (Number(one[by]) - Number(other[by]));
  });
  const direction = isDescending ? 'descending' : 'ascending';
  return (
    <div className="comparison">
      <table>
        <caption className="aside">
          {t('Barbers compared. Tick a barber to show them in the charts.')}
        </caption>
        <thead>
          <tr>
            {(['name', 'rating', ...metricNames] as const).map((column) => (
              <th key={column} scope="col" aria-sort={column === by ? direction : undefined}>
                <button type="button" onClick={() => sortBy(column)}>
                  {t(titles[column])}
                </button>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {sorted.map((barber) => {
            const slot = charted.indexOf(barber.employee_id);
            return (
              <tr key={barber.employee_id}>
                <th scope="row">
                  <label>
                    <input
                      type="checkbox"
                      checked={slot >= 0}
                      disabled={slot < 0 && !charted.includes(undefined)}
                      onChange={() => toggle(barber.employee_id)}
                    />
                    {barberNameOf(barber)}
                  </label>
                </th>
                <td>{Number(barber.rating) > 0 ? ratingText(barber.rating) : '–'}</td>
                {metricNames.map((name) => (
                  <td key={name}>{formatMetric(barber, name)}</td>
                ))}
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}

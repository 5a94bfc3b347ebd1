import { type ReactNode, useState } from 'react';
import type { Block } from '../../contracts/desk.ts';
import type { Visit } from '../../contracts/visits.ts';
import { t } from '../foundation/language.ts';
import { formatInShop, plusDays, shopToday } from '../shop/shop-format.ts';
import { BusyEntry, busyPeriodsAround, hasClash } from './busy.tsx';
import { BlockEntry, intervalOf, intervalOfDay, VisitEntry } from './entries.tsx';
import type { CalendarViewProps } from './selection.ts';

/** Where the days stand below each other, a day with more entries starts folded. */
const unfoldedEntriesMax = 6;

const areDaysSideBySide = (): boolean => matchMedia('(min-width: 56rem)').matches;

/** The week of several barbers, as a list for each day. */
export function WeekView({ calendar, select }: CalendarViewProps) {
  const dates = Array.from({ length: 7 }, (_, index) => plusDays(calendar.from, index));
  return (
    <div className="week">
      {dates.map((date) => (
        <DayList key={date} {...{ calendar, select, date }} />
      ))}
    </div>
  );
}

function DayList({ calendar, select, date }: CalendarViewProps & { readonly date: string }) {
  const { barbers, visits, blocks } = calendar;
  const nameOf = (id: number | null): string | undefined => barbers.find((each) => each.id === id)?.name;

  const busy = barbers.flatMap((barber) =>
    barber.busy.map((period) => ({ ...period, barber_id: barber.id })),
  );

  function entryOf(each: Block | Visit | (typeof busy)[number]): ReactNode {
    if ('barber_id' in each)
      return (
        <BusyEntry
          key={`busy ${each.barber_id} ${each.starts_at}`}
          period={each}
          detail={nameOf(each.barber_id)}
        />
      );

    const common = { select, detail: nameOf(each.employee_id) };
    if ('reason' in each) return <BlockEntry key={`block ${each.id}`} block={each} {...common} />;
    return (
      <VisitEntry
        key={each.id}
        visit={each}
        hasClash={hasClash(each, busyPeriodsAround(each, barbers))}
        {...common}
      />
    );
  }

  const day = intervalOfDay(date);
  const entries = [...blocks, ...busy, ...visits]
    .filter((each) => day.overlaps(intervalOf(each)))
    .sort((one, other) => one.starts_at.localeCompare(other.starts_at));
  const count = entries.filter((each) => 'customer' in each).length;
  // A new booking must not fold a day that the user is reading.
  const [startsOpen] = useState(() => areDaysSideBySide() || entries.length <= unfoldedEntriesMax);

  return (
    <details open={startsOpen} aria-current={date === shopToday() ? 'date' : undefined}>
      <summary>
        <b>{formatInShop(date, { weekday: 'short', day: 'numeric', month: 'short' })}</b>{' '}
        <small>{count === 0 ? t('No bookings') : t('Visits: {count, number}', { count })}</small>
      </summary>
      <div>{entries.map(entryOf)}</div>
    </details>
  );
}

import { type ReactNode, useCallback, useState } from 'react';
import type { FreeTimes } from '../../contracts/visits.ts';
import { DateStepper } from '../date-stepper.tsx';
import { ErrorMessage } from '../form.tsx';
import { richText, t } from '../language.ts';
import { limits } from '../limits.ts';
import { LoadingPlaceholder } from '../notice.tsx';
import { shopSettings } from '../shop.tsx';
import { clockText, dayText, inShop, plusDays, shopToday } from '../shop-format.ts';
import { useAsyncValue } from '../use-loaded.ts';

interface TimePickerProps {
  /** Loads the week that begins on a date. It must be a stable function. */
  readonly load: (from: string) => Promise<FreeTimes>;
  /** Renders the dialog that follows the choice of a time. */
  readonly confirm: (time: string, close: () => void) => ReactNode;
  readonly whenFull?: (date: string) => ReactNode;
  /** The day that is shown first, in place of the next free one. */
  readonly firstDate?: string;
}

/** Shows a week, and the free times of one day: at first the next day that has any. */
export function TimePicker({ load, confirm, whenFull, firstDate = '' }: TimePickerProps) {
  const [from, setFrom] = useState(() => (firstDate < plusDays(shopToday(), 7) ? shopToday() : firstDate));
  const [chosenDate, setChosenDate] = useState(firstDate);
  const [time, setTime] = useState<string>();
  const loaded = useAsyncValue(
    useCallback(() => load(from), [load, from]),
    limits.appointmentsRefreshMs,
  );
  const { days = [], next_date: nextDate } = loaded.value ?? {};
  const day =
    days.find(({ date }) => date === chosenDate) ?? days.find(({ date }) => date === nextDate) ?? days[0];
  if (day === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const zone = shopSettings()?.time_zone.replaceAll('_', ' ') ?? '';
  const showFrom = (date: string): void => setFrom(date < shopToday() ? shopToday() : date);
  const goTo = (date: string): void => {
    showFrom(date);
    setChosenDate(date);
  };
  const close = (): void => {
    setTime(undefined);
    loaded.reload();
  };

  return (
    <section className="stack">
      <div className="heading">
        <h2>{t('Time')}</h2>
        <DateStepper
          date={day.date}
          unit="week"
          step={(sign) => showFrom(plusDays(from, 7 * sign))}
          goTo={goTo}
        />
      </div>
      <DayStrip days={days} chosen={day.date} choose={setChosenDate} />
      <p role="status">
        <DayStatus day={day} />
      </p>
      {loaded.hasFailed && <ErrorMessage>{t('The free times could not be refreshed.')}</ErrorMessage>}
      {day.times.length > 0 ? (
        <fieldset className="slots" aria-label={t('Free times')}>
          {day.times.map((each) => (
            <button key={each} type="button" onClick={() => setTime(each)}>
              {clockText(each)}
            </button>
          ))}
        </fieldset>
      ) : (
        <div className="buttons">
          {day.is_full && whenFull?.(day.date)}
          {nextDate && (
            <button type="button" onClick={() => goTo(nextDate)}>
              {t('Free on {day}', { day: dayText(nextDate, 'short') })}
            </button>
          )}
        </div>
      )}
      <small>{t('Times are those of the shop ({zone}).', { zone })}</small>
      {time !== undefined && confirm(time, close)}
    </section>
  );
}

function DayStatus({ day: { date, times, is_full: isFull } }: { readonly day: FreeTimes['days'][number] }) {
  const day = <b>{dayText(date)}</b>;
  if (times.length > 0) return day;
  return isFull
    ? richText('{day} is fully booked.', { day })
    : richText('{day} has no times to book.', { day });
}

function DayStrip({
  days,
  chosen,
  choose,
}: {
  readonly days: FreeTimes['days'];
  readonly chosen: string;
  readonly choose: (date: string) => void;
}) {
  return (
    <fieldset className="days" aria-label={t('Days')}>
      {days.map(({ date, times, is_full: isFull }) => (
        <button
          key={date}
          type="button"
          aria-pressed={date === chosen}
          data-empty={times.length === 0 || undefined}
          onClick={() => choose(date)}
        >
          <span>{inShop(date).weekdayShort}</span> <b>{inShop(date).day}</b>{' '}
          <span>{isFull ? t('full') : inShop(date).monthShort}</span>
        </button>
      ))}
    </fieldset>
  );
}

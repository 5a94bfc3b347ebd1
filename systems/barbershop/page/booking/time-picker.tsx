import { type ReactNode, useCallback, useState } from 'react';
import type { FreeTimes } from '../../contracts/visits.ts';
import { translatable } from '../../languages/source.ts';
import { ErrorMessage } from '../controls/form.tsx';
import { Icon } from '../controls/icons.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { richText, t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { shopSettings } from '../shop/shop.tsx';
import { clockText, dayText, formatInShop, plusDays, shopHourOf, shopToday } from '../shop/shop-format.ts';

interface TimePickerProps {
  /** Loads the week that begins on a date. It must be a stable function. */
  readonly load: (from: string) => Promise<FreeTimes>;
  readonly chosen: string | undefined;
  readonly choose: (time: string) => void;
  /** The time that the customer has already. It is marked, and cannot be chosen. */
  readonly current?: string | undefined;
  readonly whenFull?: (date: string) => ReactNode;
  /** The day that is shown first, in place of the next free one. */
  readonly firstDate?: string | undefined;
}

/** Shows a week, and the free times of one day: at first the next day that has any. */
export function TimePicker({ load, chosen, choose, current, whenFull, firstDate = '' }: TimePickerProps) {
  const [from, setFrom] = useState(() => (firstDate < plusDays(shopToday(), 7) ? shopToday() : firstDate));
  const [chosenDate, setChosenDate] = useState(firstDate);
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

  return (
    <section className="panel stack time-picker">
      <div className="month">
        <h2>{formatInShop(day.date, { month: 'long', year: 'numeric' })}</h2>
        <DateJump goTo={goTo} />
        <button
          type="button"
          className="round"
          aria-label={t('Previous week')}
          aria-disabled={from <= shopToday()}
          onClick={() => showFrom(plusDays(from, -7))}
        >
          <Icon name="previous" />
        </button>
        <button
          type="button"
          className="round"
          aria-label={t('Next week')}
          onClick={() => showFrom(plusDays(from, 7))}
        >
          <Icon name="next" />
        </button>
      </div>
      <DayStrip days={days} chosen={day.date} choose={setChosenDate} />
      <p role="status">{!loaded.isStale && <DayStatus day={day} />}</p>
      {loaded.isStale && <LoadingPlaceholder loaded={loaded} />}
      {loaded.hasFailed && !loaded.isStale && (
        <ErrorMessage>{t('The free times could not be refreshed.')}</ErrorMessage>
      )}
      {!loaded.isStale && day.times.length > 0 && (
        <Times times={day.times} chosen={chosen} choose={choose} current={current} />
      )}
      {!loaded.isStale && day.times.length === 0 && (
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
    </section>
  );
}

/** The browser's own date picker, behind an icon. */
function DateJump({ goTo }: { readonly goTo: (date: string) => void }) {
  return (
    <span className="round">
      <Icon name="calendar" />
      <input
        type="date"
        aria-label={t('Go to date')}
        min={shopToday()}
        max="2999-01-01"
        onClick={({ currentTarget }) => currentTarget.showPicker?.()}
        onChange={({ target }) => target.value !== '' && target.validity.valid && goTo(target.value)}
      />
    </span>
  );
}

const partsOfDay = [
  { name: translatable('Morning'), fromHour: 0, toHour: 12 },
  { name: translatable('Afternoon'), fromHour: 12, toHour: 17 },
  { name: translatable('Evening'), fromHour: 17, toHour: 24 },
];

function Times({
  times,
  chosen,
  choose,
  current,
}: Pick<TimePickerProps, 'chosen' | 'choose' | 'current'> & { readonly times: readonly string[] }) {
  const isCurrent = (time: string): boolean =>
    current !== undefined && Date.parse(time) === Date.parse(current);
  return (
    <fieldset className="stack" aria-label={t('Free times')}>
      {partsOfDay.map(({ name, fromHour, toHour }) => {
        const own = times.filter((time) => shopHourOf(time) >= fromHour && shopHourOf(time) < toHour);
        if (own.length === 0) return null;
        return (
          <div key={name}>
            <h3 className="caption">{t(name)}</h3>
            <div className="slots">
              {own.map((time) => (
                <button
                  key={time}
                  type="button"
                  aria-pressed={time === chosen}
                  disabled={isCurrent(time)}
                  title={isCurrent(time) ? t('Your appointment') : undefined}
                  onClick={() => choose(time)}
                >
                  {isCurrent(time) && <Icon name="check" />}
                  {clockText(time)}
                </button>
              ))}
            </div>
          </div>
        );
      })}
    </fieldset>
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
          <span>{formatInShop(date, { weekday: 'short' })}</span> <b>{Number(date.slice(-2))}</b>{' '}
          <span>{isFull ? t('full') : formatInShop(date, { month: 'short' })}</span>
        </button>
      ))}
    </fieldset>
  );
}

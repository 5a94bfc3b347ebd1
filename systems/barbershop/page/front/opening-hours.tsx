import { Icon } from '../controls/icons.tsx';
import { currentLocale, t } from '../foundation/language.ts';
import { useShop } from '../shop/shop.tsx';
import { clockFormat, formatInShop, plusDays, shopToday } from '../shop/shop-format.ts';
import { openingRangesOn } from './opening-ranges.ts';

const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;
const anyMonday = '2024-01-01';

const weekdayText = (date: string): string => formatInShop(date, { weekday: 'long' });
const timeText = (time: string): string =>
  new Date(`${anyMonday}T${time}Z`).toLocaleTimeString(currentLocale(), {
    ...clockFormat,
    timeZone: 'UTC',
  });

interface OpeningDay {
  readonly name: string;
  readonly hours: string;
  readonly isToday: boolean;
}

/** The usual week, from the hours of the barbers who work in the shop's time zone. */
function useOpeningDays(): OpeningDay[] {
  const { barbers, settings } = useShop();
  const weeks = barbers
    .filter(({ hours }) => hours.time_zone === settings.time_zone)
    .map(({ hours }) => hours.week);
  if (weeks.length === 0) return [];

  return weekdays.map((weekday, index) => {
    const name = weekdayText(plusDays(anyMonday, index));
    const ranges = openingRangesOn(weekday, weeks).map((range) => range.map(timeText).join(' – '));
    return { name, hours: ranges.join('\n') || t('Closed'), isToday: name === weekdayText(shopToday()) };
  });
}

export function OpeningHours() {
  const days = useOpeningDays();
  if (days.length === 0) return null;

  return (
    <section className="panel opening">
      <h2>{t('Opening hours')}</h2>
      <WeekList days={days} />
    </section>
  );
}

/** One line that unfolds to the week. It does not say "open today", since today may be a holiday. */
export function FoldedOpeningHours() {
  const days = useOpeningDays();
  const today = days.find(({ isToday }) => isToday);
  if (today === undefined) return null;

  return (
    <details className="opening">
      <summary>
        <Icon name="clock" />
        {today.name} · {today.hours.replaceAll('\n', ', ')}
        <Icon name="next" />
      </summary>
      <WeekList days={days} />
    </details>
  );
}

function WeekList({ days }: { readonly days: readonly OpeningDay[] }) {
  return (
    <dl>
      {days.map(({ name, hours, isToday }) => (
        <div key={name} aria-current={isToday ? 'date' : undefined}>
          <dt>{name}</dt>
          <dd>{hours}</dd>
        </div>
      ))}
    </dl>
  );
}

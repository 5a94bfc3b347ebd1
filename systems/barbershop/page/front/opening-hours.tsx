import { currentLocale, t } from '../language.ts';
import { useShop } from '../shop.tsx';
import { clockFormat, formatInShop, plusDays, shopToday } from '../shop-format.ts';
import { openingRangesOn } from './opening-ranges.ts';

const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] as const;
const anyMonday = '2024-01-01';

const weekdayText = (date: string): string => formatInShop(date, { weekday: 'long' });
const timeText = (time: string): string =>
  new Date(`${anyMonday}T${time}Z`).toLocaleTimeString(currentLocale(), {
    ...clockFormat,
    timeZone: 'UTC',
  });

/** The usual week, from the hours of the barbers who work in the shop's time zone. */
export function OpeningHours() {
  const { barbers, settings } = useShop();
  const weeks = barbers
    .filter(({ hours }) => hours.time_zone === settings.time_zone)
    .map(({ hours }) => hours.week);
  if (weeks.length === 0) return null;

  return (
    <section className="panel opening">
      <h2>{t('Opening hours')}</h2>
      <dl>
        {weekdays.map((weekday, index) => {
          const name = weekdayText(plusDays(anyMonday, index));
          const ranges = openingRangesOn(weekday, weeks).map((range) => range.map(timeText).join(' – '));
          return (
            <div key={weekday} aria-current={name === weekdayText(shopToday()) ? 'date' : undefined}>
              <dt>{name}</dt>
              <dd>{ranges.join('\n') || t('Closed')}</dd>
            </div>
          );
        })}
      </dl>
    </section>
  );
}

import { t } from '../foundation/language.ts';
import { shopSettings } from '../shop/shop.tsx';
import { plusHours } from '../shop/shop-format.ts';

/** Whether a confirmed visit with this start can no longer be changed online. */
export function isPastCutoff(startsAt: string): boolean {
  const hours = shopSettings()?.cutoff_hours ?? 0;
  return hours > 0 && Date.parse(plusHours(startsAt, -hours)) < Date.now();
}

/** What a customer must know before they take this time. It is empty in a shop without a cut-off. */
export function cutoffText(startsAt: string): string {
  const hours = shopSettings()?.cutoff_hours ?? 0;
  if (hours === 0) return '';
  if (isPastCutoff(startsAt))
    return t('This time is so soon that you cannot change or cancel it online once it is confirmed.');
  return t('You can change or cancel online until {hours, plural, one {# hour} other {# hours}} before.', {
    hours,
  });
}

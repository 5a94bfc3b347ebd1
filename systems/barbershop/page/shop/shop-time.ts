// Calculations with local times, for staff. Guests' pages do without Luxon, which keeps them small.

import { HoldfastError } from 'holdfast/client';
import { DateTime, FixedOffsetZone, Zone, type ZoneOffsetFormat } from 'luxon';
import { t } from '../foundation/language.ts';
import { dayText } from './shop-format.ts';
import { shopOffsetMs, shopOffsetName } from './shop-offset.ts';

/** Lets Luxon calculate with the server's offsets instead of the browser's. */
class ShopZone extends Zone<true> {
  override get type(): string {
    return 'shop';
  }

  override get name(): string {
    return 'shop';
  }

  override get isUniversal(): boolean {
    return false;
  }

  override get isValid(): true {
    return true;
  }

  override offset(atMs: number): number {
    return shopOffsetMs(atMs) / 60_000;
  }

  override offsetName(atMs: number): string {
    return shopOffsetName(atMs);
  }

  override formatOffset(atMs: number, format: ZoneOffsetFormat): string {
    return FixedOffsetZone.instance(this.offset(atMs)).formatOffset(atMs, format);
  }

  override equals(other: Zone): boolean {
    return other === this;
  }
}

const zone = new ShopZone();

/** Reads a timestamp, a date or a local time in the shop's time zone. */
export const inShop = (text: string): DateTime => DateTime.fromISO(text, { zone });

export const shopNow = (): DateTime => inShop(new Date().toISOString());
export const dateOf = (at: DateTime): string => at.toISODate() ?? '';

/** Turns the values of a date and a time field into a timestamp. */
export function instantOf(date: string, time: string): string {
  const at = inShop(`${date}T${time}`);
  if (at.toISO()?.slice(11, 16) === time) return at.toISO() ?? '';
  throw new HoldfastError(
    'invalid_argument',
    t('There is no {time} on {date}. Check the date and the time.', { time, date: dayText(date) }),
  );
}

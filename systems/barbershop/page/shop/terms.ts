import { offersService, serviceOfBarber } from '../../contracts/services.ts';
import type { Service, Shop, ShopBarber } from '../../contracts/shop.ts';
import { currentLocale, t } from '../foundation/language.ts';
import { shopSettings } from './shop.tsx';
import { moneyText } from './shop-format.ts';

export type VisitTerms = Pick<Service, 'minutes' | 'price'>;

export const servicesWithIds = ({ services }: Shop, ids: readonly number[]): Service[] =>
  ids.flatMap((id) => services.filter((service) => service.id === id));

export const barbersOffering = (
  barbers: readonly ShopBarber[],
  services: readonly Service[],
): ShopBarber[] => barbers.filter(({ id }) => services.every((service) => offersService(service, id)));

export function totalOf(services: readonly Service[], barberId: number): VisitTerms {
  const own = services.map((service) => serviceOfBarber(service, barberId));
  return {
    minutes: own.reduce((sum, { minutes }) => sum + minutes, 0),
    price: Number(own.reduce((sum, { price }) => sum + price, 0).toFixed(6)),
  };
}

/** The terms of each barber who offers all the services. Without services, their hours have the terms. */
export const termsAmong = (barbers: readonly ShopBarber[], services: readonly Service[]): VisitTerms[] =>
  barbersOffering(barbers, services).map(({ id, hours }) =>
    services.length > 0 ? totalOf(services, id) : { minutes: hours.slot_minutes, price: hours.price },
  );

const rangeOf = (values: readonly number[]): [number, number] => [Math.min(...values), Math.max(...values)];

/** One price, or the range of several. */
export function priceText(terms: readonly VisitTerms[]): string {
  const [lowest, highest] = rangeOf(terms.map(({ price }) => price));
  if (lowest === highest) return moneyText(lowest);

  const format = new Intl.NumberFormat(currentLocale(), {
    style: 'currency',
    currency: shopSettings()?.currency,
    trailingZeroDisplay: 'stripIfInteger',
  });
  return format.formatRange(lowest, highest);
}

export function durationText(terms: readonly VisitTerms[]): string {
  const ends = new Set(rangeOf(terms.map(({ minutes }) => Math.round(minutes))));
  return t('{minutes} min', { minutes: [...ends].join('–') });
}

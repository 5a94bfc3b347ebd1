import { bookingLimits } from '../../contracts/limits.ts';
import type { Service, Shop, ShopBarber } from '../../contracts/shop.ts';
import type { Regular } from '../../contracts/visits.ts';
import { t } from '../foundation/language.ts';
import { barbersOffering, servicesWithIds } from '../shop/terms.ts';
import type { Step } from './steps.ts';

/** What a customer has chosen so far. */
export interface Wish {
  readonly serviceIds: number[];
  /** Undefined until they have chosen. */
  readonly barberId: number | 'anyone' | undefined;
  /** Set if they began with a barber. They then see only that barber's services, and are not asked again. */
  readonly isBarberFirst: boolean;
  readonly time?: string | undefined;
}

/** A wish, as far as the shop offers it now. */
export interface BookingPlan {
  readonly services: Service[];
  /** The barbers who offer all the services. */
  readonly candidates: ShopBarber[];
  readonly barber: ShopBarber | undefined;
  readonly time: string | undefined;
  /** Why these services cannot be booked together. */
  readonly obstacle: string | undefined;
  readonly canContinue: boolean;
}

export interface BookingChoice {
  readonly service_ids: number[];
  readonly employee_id: number | undefined;
}

export interface StepProps {
  readonly wish: Wish;
  readonly plan: BookingPlan;
  readonly change: (part: Partial<Wish>) => void;
}

/** A regular starts with their latest choice. */
export function firstWishOf(shop: Shop, regular: Regular | null, linkedId: number | undefined): Wish {
  const linked = shop.barbers.find(({ id }) => id === linkedId);
  const serviceIds = regular?.service_ids ?? [];
  return linked === undefined
    ? { serviceIds, barberId: regular?.employee_id, isBarberFirst: false }
    : wishOfBarber(shop, linked, serviceIds);
}

/** Begins with a barber, and keeps the services that they offer. */
export function wishOfBarber(shop: Shop, barber: ShopBarber, serviceIds: readonly number[]): Wish {
  const kept = servicesWithIds(shop, serviceIds).filter(
    (service) => barbersOffering([barber], [service]).length > 0,
  );
  return { serviceIds: kept.map(({ id }) => id), barberId: barber.id, isBarberFirst: true };
}

export function planOf(shop: Shop, { serviceIds, barberId, time }: Wish): BookingPlan {
  const services = servicesWithIds(shop, serviceIds);
  const candidates = barbersOffering(shop.barbers, services);
  const barber = candidates.length === 1 ? candidates[0] : candidates.find(({ id }) => id === barberId);
  const obstacle = obstacleOf(services, candidates);
  const needsService = shop.services.length > 0 && services.length === 0;
  return {
    services,
    candidates,
    barber,
    time,
    obstacle,
    canContinue: !needsService && obstacle === undefined,
  };
}

function obstacleOf(services: readonly Service[], candidates: readonly ShopBarber[]): string | undefined {
  const count = bookingLimits.servicesPerVisitMax;
  if (services.length > count) return t('Choose at most {count} services.', { count });
  return candidates.length === 0 ? t('No barber offers all of these. Book them separately.') : undefined;
}

/** An address may name a step for which the earlier choices are missing. */
export function reachableStepOf(wanted: Step, { canContinue, time }: BookingPlan): Exclude<Step, 'done'> {
  if (!canContinue || wanted === 'done') return 'services';
  return wanted === 'details' && time === undefined ? 'time' : wanted;
}

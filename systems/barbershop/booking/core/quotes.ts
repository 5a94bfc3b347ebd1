import { Refusal } from '../../contracts/refusals.ts';
import type { ShopSettings } from '../../contracts/shop.ts';
import type { ExpectedTerms, Quote } from '../../contracts/visits.ts';
import type { Placement } from './free-times.ts';
import { lengthMsOf, minuteMs } from './periods.ts';

const minutesOf = (placement: Placement): number => lengthMsOf(placement) / minuteMs;

export const quoteOf = (placement: Placement, settings: ShopSettings): Quote => ({
  employee_id: placement.employeeId,
  minutes: minutesOf(placement),
  price: placement.price,
  currency: placement.currency ?? settings.currency,
});

export function checkExpectedTerms(placement: Placement, expected: ExpectedTerms): Refusal | undefined {
  if (expected === undefined) return undefined;
  const isAsSeen = placement.price === expected.price && minutesOf(placement) === expected.minutes;
  return isAsSeen ? undefined : new Refusal('terms_changed');
}

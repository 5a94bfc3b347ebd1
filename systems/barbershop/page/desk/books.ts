import { finishedAppointmentStates } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';
import { sessionStore } from '../session/session.ts';
import { shopSettings } from '../shop/shop.tsx';
import { shopDateOf, shopToday } from '../shop/shop-format.ts';

/** Whether the shop would refuse this user's change of the visit, because it is in the owner's books. */
export function isLocked({ state, starts_at }: Visit): boolean {
  if (!shopSettings()?.books_locked || sessionStore.value?.userType === 'admin') return false;
  return finishedAppointmentStates.includes(state) && shopDateOf(starts_at) < shopToday();
}

import type { Roster } from '../../contracts/access.ts';
import type { ShopMode } from '../../contracts/account-forms.ts';
import { limits } from '../../limits.ts';
import { notFoundError } from '../../responses.ts';
import type { KnownMode } from '../core/modes.ts';
import { withFormerBarbers } from '../store/former-barbers.ts';
import type { BookingContext } from './context.ts';

/** Asks authen who works here. Call it before a transaction, not in one. */
export async function fetchRoster({ authen, database, state }: BookingContext): Promise<Roster> {
  const roster = await authen.roster();
  state.fallbackMode = roster.mode;
  return withFormerBarbers(database, roster);
}

/** Asks authen for the mode. While authen is down, it returns the last one that this instance has seen. */
export async function fetchMode({ authen, state }: BookingContext): Promise<ShopMode | undefined> {
  const mode = await authen
    .mode(undefined, { timeoutMs: limits.optionalCallTimeoutMs })
    .catch(() => undefined);
  state.fallbackMode = mode ?? state.fallbackMode;
  return state.fallbackMode;
}

/** Resolves to the shop's mode, which authen reports in the same response. */
export async function requireBarber(id: number, { state }: BookingContext): Promise<KnownMode> {
  const barber = await state.check(id);
  state.fallbackMode = barber?.shopMode ?? state.fallbackMode;
  if (barber?.userType !== 'employee') throw notFoundError('Barber');
  return state.fallbackMode;
}

import type { Barber } from '../../contracts/authen.ts';
import { guest } from '../session/clients.ts';

export type { Barber };

/** Lists the barbers, best rated first. It needs no sign-in. */
export async function listBarbers(): Promise<readonly Barber[]> {
  const barbers = await guest.barbers({});
  return barbers.toSorted((one, other) => Number(other.rating) - Number(one.rating));
}

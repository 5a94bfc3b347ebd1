import type { Barber } from '../../contracts/authen.ts';
import { guest } from '../session/clients.ts';

export type { Barber };

/** For all, also those who have not signed in. The best ones first. */
export async function listBarbers(): Promise<readonly Barber[]> {
  const barbers = await guest.barbers({});
  return barbers.toSorted((one, other) => Number(other.rating) - Number(one.rating));
}

import { send } from '../session/request.ts';

export interface Barber {
  readonly id: number;
  readonly first_name: string;
  readonly last_name: string;
  /** `"4.5"`, or `"0.0"` until the first rating. */
  readonly rating: string;
}

/** For all, also those who have not signed in. The best ones first. */
export async function listBarbers(): Promise<readonly Barber[]> {
  const barbers = await send<readonly Barber[]>('GET', '/authen/users/list/employee', undefined, undefined);
  return barbers.toSorted((one, other) => Number(other.rating) - Number(one.rating));
}

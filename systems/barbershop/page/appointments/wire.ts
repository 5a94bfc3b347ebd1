import { request } from '../session/request.ts';

export interface Slot {
  readonly starts_at: string;
  readonly ends_at: string;
}

export interface Appointment extends Slot {
  readonly id: number;
  readonly employee_id: number;
  readonly customer_id: number;
  readonly price: number;
  readonly state:
    | 'requested'
    | 'confirmed'
    | 'declined'
    | 'expired'
    | 'cancelled'
    | 'completed'
    | 'no_show';
}

export type Range = readonly [from: string, to: string];

export interface Hours {
  readonly time_zone: string;
  readonly slot_minutes: number;
  readonly price: number;
  readonly week: Readonly<Record<string, readonly Range[]>>;
}

/** Empty for a barber who has set none. */
export const hoursOf = (barberId: number): Promise<Partial<Hours>> =>
  request('GET', `/booking/hours?employee_id=${barberId}`);

export async function nameOf(userId: number): Promise<string> {
  const user = await request<{ first_name: string; last_name: string }>(
    'GET',
    `/authen/utilities/check?user_id=${userId}`,
  );
  return `${user.first_name} ${user.last_name}`;
}

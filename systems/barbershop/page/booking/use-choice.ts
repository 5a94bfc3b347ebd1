import { useMemo } from 'react';
import type { BookingChoice, BookingPlan } from './wish.ts';

/** Returns the plan as the API takes it. The object changes only with its content. */
export function useChoice({ services, barber }: BookingPlan): BookingChoice {
  const json = JSON.stringify({ service_ids: services.map(({ id }) => id), employee_id: barber?.id });
  return useMemo(() => JSON.parse(json), [json]);
}

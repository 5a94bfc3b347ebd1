import { HoldfastError } from 'holdfast/client';
import { useEffect, useEffectEvent } from 'react';
import { bookingLimits } from '../../contracts/limits.ts';
import { BookingRequest } from '../../contracts/visits.ts';
import { anonymousBookingApi } from '../session/clients.ts';
import type { BookerState } from './booker.tsx';
import type { BookingOutcome } from './outcome.tsx';
import type { Step } from './steps.ts';
import { useTabState } from './use-tab-state.ts';

/** What this tab's latest request has led to. A hold whose response was lost is found at the next `step`. */
export function useOutcome(step: Step | undefined) {
  const [outcome, setOutcome] = useTabState<BookingOutcome | null>('barbershop.outcome', null, true);
  // A guest's requests that have got no response. Each of them may have made a hold.
  const [unanswered, setUnanswered] = useTabState<BookingRequest[]>('barbershop.unanswered', [], true);
  const hold = outcome?.kind === 'held' ? outcome : undefined;

  const findLostHold = useEffectEvent(async (): Promise<void> => {
    for (const request of unanswered) {
      const visit = await anonymousBookingApi.requestedVisit({ request }).catch(() => undefined);
      if (visit?.held_until) setOutcome({ kind: 'held', visit, request });
    }
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: on the same step, the guest may still be typing.
  useEffect(() => void findLostHold(), [step]);

  const replaceHold: BookerState['replaceHold'] = async (request, send) => {
    const replaces = hold === undefined ? unanswered : [hold.request, ...unanswered];
    // An invalid request makes no hold, and would make each request that replaces it invalid too.
    if (request.guest !== undefined && BookingRequest.safeParse(request).success) {
      const others = unanswered.filter((each) => JSON.stringify(each) !== JSON.stringify(request));
      setUnanswered([request, ...others].slice(0, bookingLimits.replacedHoldsMax - 1));
    }

    try {
      const visit = await send({ ...request, replaces });
      setUnanswered([]);
      setOutcome(null);
      return visit;
    } catch (error) {
      const isRefused = error instanceof HoldfastError && error.httpStatus < 500;
      if (isRefused) setUnanswered(unanswered);
      throw error;
    }
  };
  return { outcome, hold, setOutcome, replaceHold };
}

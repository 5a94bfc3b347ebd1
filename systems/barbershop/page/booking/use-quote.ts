import { useCallback } from 'react';
import type { Quote } from '../../contracts/visits.ts';
import { userFacingErrorMessageOf } from '../foundation/problems.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';

interface QuoteState {
  readonly quote?: Quote;
  /** Why there is no quote, such as a time that has been taken. */
  readonly problem?: string;
  readonly reload: () => void;
}

/** `load` must be a stable function. */
export function useQuote(load: () => Promise<Quote>): QuoteState {
  const { value, isStale, reload } = useAsyncValue(
    useCallback(
      () =>
        load().then(
          (quote) => ({ quote }),
          (error: unknown) => ({ problem: userFacingErrorMessageOf(error) }),
        ),
      [load],
    ),
  );
  return isStale ? { reload } : { ...value, reload };
}

/** The part of a request that books exactly what was quoted. */
export const asQuoted = ({ employee_id, minutes, price }: Quote) => ({
  employee_id,
  expected: { minutes, price },
});

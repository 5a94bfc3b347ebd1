import { useState } from 'react';
import { userFacingErrorMessageOf } from './problems.ts';

/**
 * Returns the error message of the last attempt, and a function that starts a new attempt unless one is in
 * flight.
 */
export function useAsyncAction(): [string, (work: () => Promise<unknown>) => Promise<void>] {
  const [problem, setProblem] = useState('');
  const [isBusy, setBusy] = useState(false);
  const attempt = async (work: () => Promise<unknown>): Promise<void> => {
    if (isBusy) return;
    setProblem('');
    setBusy(true);
    try {
      await work();
    } catch (error) {
      setProblem(userFacingErrorMessageOf(error));
    } finally {
      setBusy(false);
    }
  };
  return [problem, attempt];
}

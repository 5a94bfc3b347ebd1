import { HoldfastError, InvalidInput } from 'holdfast/client';

export const errorCodeOf = (error: unknown): HoldfastError['code'] | undefined =>
  error instanceof HoldfastError ? error.code : undefined;

/** What to tell the user about a failed request. Any other error is a bug, and is thrown again. */
export function userFacingErrorMessageOf(error: unknown): string {
  if (!(error instanceof HoldfastError)) throw error;
  if (error.httpStatus >= 500) return 'The barbershop cannot be reached right now. Try again in a moment.';
  return error instanceof InvalidInput ? error.message.replace(/^Invalid input: /, '') : error.message;
}

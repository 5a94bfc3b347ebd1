import { HoldfastError, InvalidInput } from 'holdfast/client';
import { refusalIn } from '../../contracts/refusals.ts';
import { translateRefusal } from '../../languages/sentences.ts';
import { translatable } from '../../languages/source.ts';
import { messageStore, t, translated } from '../language.ts';

/** The gateway's refusal. */
const tooManyRequests = translatable('Too many requests.');

export const errorCodeOf = (error: unknown): HoldfastError['code'] | undefined =>
  error instanceof HoldfastError ? error.code : undefined;

/** What to tell the user about a failed request. Any other error is a bug, and is thrown again. */
export function userFacingErrorMessageOf(error: unknown): string {
  if (!(error instanceof HoldfastError)) throw error;
  if (error.httpStatus >= 500)
    return t('The barbershop cannot be reached right now. Try again in a moment.');

  const refusal = refusalIn(error.publicDetails);
  if (refusal !== undefined) return translateRefusal(messageStore.value, refusal);
  if (error.message === tooManyRequests) return t(tooManyRequests);
  if (!(error instanceof InvalidInput) || error.fields.length === 0) return translated(error.message);
  return error.fields
    .map(({ field, message }) => (message.endsWith('.') ? translated(message) : `${field}: ${message}.`))
    .join(' ');
}

import { HoldfastError, InvalidInput } from 'holdfast/client';
import { problemMessage, t } from './language.ts';

export const errorCodeOf = (error: unknown): HoldfastError['code'] | undefined =>
  error instanceof HoldfastError ? error.code : undefined;

export const dataGoneText = (): string =>
  [
    t('The shop’s data was deleted or moved on the server, so nothing can be saved.'),
    t('Do not stop the shop: its log says how to rescue the data.'),
  ].join(' ');

/** What to tell the user about a failed request. Any other error is a bug, and is thrown again. */
export function userFacingErrorMessageOf(error: unknown): string {
  if (!(error instanceof HoldfastError)) throw error;
  const { code } = (error.publicDetails ?? {}) as { code?: unknown };
  if (code === 'database_gone') return dataGoneText();
  if (error.httpStatus >= 500)
    return t('The barbershop cannot be reached right now. Try again in a moment.');

  const isGatewayLimit = error.code === 'resource_exhausted' && error.publicDetails === undefined;
  if (isGatewayLimit) return t('Too many requests.');
  if (!(error instanceof InvalidInput) || error.fields.length === 0)
    return problemMessage(error.message, error.publicDetails);

  return error.fields
    .map(({ field, message, details }) =>
      problemMessage(message.endsWith('.') ? message : `${field}: ${message}.`, details),
    )
    .join(' ');
}

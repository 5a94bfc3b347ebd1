import { HoldfastError, variable } from 'holdfast';
import { mailVariables } from '../mail/settings.ts';
import { limits } from './limits.ts';

const isTextAddress = (text: string): boolean => /^[^\s<>@,;]+@[^\s<>@,;]+$/.test(text);

export const bookingVariables = {
  BOOKING_CONFIRM_S: variable.number(0, limits.confirmSMax, 'seconds').default(limits.confirmS),
  ...mailVariables,

  SMS_ADDRESS: variable
    .custom('an address such as {number}@sms.example', (text) => (isTextAddress(text) ? text : undefined))
    .optional(),
  SMS_NUMBER: variable.oneOf('international', 'national').default('international'),
  SMS_SUBJECT: variable.text().default(''),
  SMS_BODY: variable
    .custom('a text with {text} in it', (text) => (text.includes('{text}') ? text : undefined))
    .default('{text}'),

  CALENDAR_HOSTS: variable.list(variable.host(), limits.calendarHostsMax),
};

interface TextTemplates {
  readonly SMS_ADDRESS: string | undefined;
  readonly SMS_SUBJECT: string;
  readonly SMS_BODY: string;
}

/** Some providers have one fixed address, and take the number from the subject or the body. */
export function requireNumberInTexts({ SMS_ADDRESS, SMS_SUBJECT, SMS_BODY }: TextTemplates): void {
  if (SMS_ADDRESS === undefined) return;
  if ([SMS_ADDRESS, SMS_SUBJECT, SMS_BODY].some((template) => template.includes('{number}'))) return;

  throw new HoldfastError(
    'invalid_argument',
    'one of SMS_ADDRESS, SMS_SUBJECT and SMS_BODY must have {number} in it.',
  );
}

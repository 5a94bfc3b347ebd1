import { type CodedProblem, fillTemplate, type ProblemDetails } from './problems.ts';

/** Problems that only the staff see, so a guest's page does not load them. Their codes are stored. */
export const staffProblemTemplates = {
  shop_not_managed: 'This works only in a managed shop.',

  // Why a mail is not sent.
  mail_login_refused: 'The mail server refused the user name or password ({0}). Check SMTP_URL.',
  mail_unreachable: 'The mail server cannot be reached ({0}). Check SMTP_URL and the connection.',
  mail_deferred: 'The mail server did not take the mail for now ({0}). It may be down or busy.',
  mail_sender_refused: 'The mail server refused the sender ({0}). Check MAIL_FROM.',
  mail_unknown_address: 'The mail server says that this address does not exist ({0}). Correct the address.',
  mail_recipient_refused: 'The mail server refused this recipient ({0}). Check the address.',
  mail_refused:
    "The mail server refused the mail ({0}). Check your provider's sending limit, and MAIL_FROM.",
  mail_outdated: 'This mail is out of date, and cannot be sent any more.',

  // Why a text is not sent.
  texts_off: 'Texts are off. To turn them on, start the shop with SMS_ADDRESS and SMTP_URL.',
  text_no_country: "Texts go only to numbers of the shop's country. Choose the country under Details.",
  text_not_mobile: 'This is not a mobile number.',
  text_abroad: 'This number belongs to another country.',
  text_opted_out: 'Texts are turned off for this customer or this number.',
  text_number_limit: 'This number had reached its limit of {0} texts a day.',
  text_shop_limit: 'The shop had reached its daily limit of {0}.',
  text_outdated: 'The visit was moved or cancelled first.',
  text_too_late: 'The visit began before the text could be sent.',
  text_refused: 'The mail server refused the recipient ({0}). Check the number and SMS_ADDRESS.',

  // Why the address of a private calendar is refused.
  calendar_bad_address: 'Enter an address that starts with https:// or webcal://.',
  calendar_not_public: 'The shop reads calendars only from public servers, and only over HTTPS.',
  calendar_count: 'A barber can have at most {0} calendars. Remove one first.',

  // Why a private calendar was not read.
  calendar_unreachable: "The calendar's server cannot be reached ({0}).",
  calendar_gone: 'The server no longer accepts this address ({0}). Remove it, and add the current one.',
  calendar_status: "The calendar's server responded with an error ({0}).",
  calendar_redirects: 'The address redirects more than {0} times.',
  calendar_too_slow: 'Fetching or reading the calendar took more than {0} seconds.',
  calendar_too_large: 'The calendar is larger than {0} MB.',
  calendar_too_many: 'The calendar has too many events or repetitions (over {0}).',
  calendar_not_icalendar: 'The address gives no complete calendar. Use the one in iCal (.ics) format.',

  // What is wrong with a calendar that was read.
  calendar_unknown_zone: 'The time zone "{0}" is unknown. Its events count in the time zone of the barber.',
  calendar_bad_events: 'Some events cannot be read ({0}), and block no time.',
  calendar_bad_events_dated: 'Some events cannot be read ({0}), and block no time. The latest is on {1}.',
} as const;
export type StaffProblemCode = keyof typeof staffProblemTemplates;

export const staffProblem = (
  code: StaffProblemCode,
  ...values: ProblemDetails['values']
): CodedProblem => ({
  message: fillTemplate(staffProblemTemplates[code], values),
  details: { code, values },
});

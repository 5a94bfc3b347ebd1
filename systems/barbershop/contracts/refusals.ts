/**
 * Why the shop refuses a request. A `failure` is one that the operation declares, and an `error` is one of
 * the platform's codes. In a message, `{0}` and `{1}` stand for the refusal's values.
 */
export const refusals = {
  too_many_visits: {
    error: 'aborted',
    message: 'You have reached the limit of {0} upcoming appointments. Cancel one, or call the shop.',
  },
  too_many_family_visits: {
    error: 'aborted',
    message:
      'You have reached the limit of {0} upcoming appointments for one family. Cancel one, or call the shop.',
  },
  too_many_hours: {
    error: 'aborted',
    message:
      'You have reached the limit of {0} hours of upcoming appointments. Cancel one, or call the shop.',
  },
  guest_has_bookings: { error: 'aborted', message: 'There are upcoming appointments. Cancel them first.' },
  user_has_bookings: { error: 'aborted', message: 'The user has upcoming appointments.' },
  shop_changed: { error: 'aborted', message: 'Somebody else has just changed the shop. Please try again.' },
  demo_password: { error: 'aborted', message: "You have the demo's public password. Change it first." },
  mail_off: {
    error: 'aborted',
    message: 'This needs email, which the shop has not set up. Please contact the shop.',
  },
  managed_in_lab: {
    error: 'aborted',
    message:
      'A managed shop cannot run with AUTH=lab, which lets anybody in. Start it without --lab and AUTH.',
  },
  last_owner: {
    error: 'aborted',
    message: "This is the shop's last owner. Make another user an owner first.",
  },

  email_taken: { error: 'already_exists', message: 'Another account has this address already.' },

  outside_hours: { failure: 'closed', message: 'This time is blocked or outside the working hours.' },
  long_ago: { failure: 'closed', message: 'This time is more than a day ago.' },
  no_longer_offered: {
    failure: 'closed',
    message: 'We are sorry: the shop no longer offers this time. Please book another.',
  },

  wrong_code: { error: 'invalid_argument', message: 'This code is not right. Check the latest mail.' },
  in_past: { error: 'invalid_argument', message: 'This time is in the past.' },
  too_soon: { error: 'invalid_argument', message: 'Book at least {0} minutes ahead.' },
  too_far_ahead: { error: 'invalid_argument', message: 'Book at most {0} days ahead.' },
  not_a_slot: { error: 'invalid_argument', message: "This time is not one of the barber's slots." },
  no_service: { error: 'invalid_argument', message: 'Choose at least one service.' },
  longer_than_a_day: {
    error: 'invalid_argument',
    message: 'These services take more than a day together.',
  },
  service_not_offered: { error: 'invalid_argument', message: '{0} does not offer {1}.' },
  phone_required: { error: 'invalid_argument', message: 'Please give your phone number.' },
  unknown_country: { error: 'invalid_argument', message: '{0} is not a country. Use a code such as GB.' },
  no_contact: { error: 'invalid_argument', message: 'Sign in, or give your name and email address.' },
  details_of_account: {
    error: 'invalid_argument',
    message: "The name and the email address belong to the customer's account.",
  },
  swap_with_former_barber: {
    failure: 'wrong_state',
    message: 'The barber of one of these appointments has left. Use Move to give it to another.',
  },
  swap_with_itself: { error: 'invalid_argument', message: 'Choose two different appointments.' },
  merge_with_itself: { error: 'invalid_argument', message: 'Choose two different customers.' },
  merge_of_accounts: { error: 'aborted', message: 'Two accounts cannot be merged.' },
  merge_during_deletion: { error: 'aborted', message: 'This account is about to be deleted.' },
  merge_with_hold: {
    error: 'aborted',
    message: 'A time is held for the address that would be dropped. Confirm or decline that first.',
  },
  merge_access_unknown: {
    error: 'aborted',
    message: "The merge gives {0} access to all visits. Confirm that this is the customer's own.",
  },
  has_account: {
    error: 'invalid_argument',
    message: 'This customer has an account: use DELETE /accounts/{0}.',
  },
  no_customer: { error: 'invalid_argument', message: 'Choose a customer, or give the name of a new one.' },
  unknown_language: { error: 'invalid_argument', message: 'The shop has no translation for {0}.' },
  service_name_taken: { error: 'invalid_argument', message: 'A service has this name already.' },
  ends_before_start: { error: 'invalid_argument', message: 'The end must be after the start.' },
  not_an_image: { error: 'invalid_argument', message: 'Choose a PNG, JPEG or WebP image.' },
  report_too_long: { error: 'invalid_argument', message: 'Choose a year or less.' },
  report_too_large: {
    error: 'invalid_argument',
    message: 'These days have over {0} appointments. Choose fewer days.',
  },

  not_found: { failure: 'not_found', message: '{0} not found.' },

  unknown_user: { error: 'not_found', message: 'User not found.' },
  link_expired: {
    error: 'not_found',
    message: 'This link has expired or was used already. Ask for a new one.',
  },

  blocked: { error: 'permission_denied', message: 'This cannot be booked online. Please call the shop.' },
  too_many_codes: {
    error: 'permission_denied',
    message: 'Too many wrong codes were entered. Open the link in the mail instead.',
  },
  device_forgotten: {
    error: 'permission_denied',
    message: 'This device is no longer remembered. Give your name and email address.',
  },
  own_account_leaving: { error: 'permission_denied', message: 'Your account is being deleted.' },
  link_of_another_account: {
    error: 'permission_denied',
    message: 'This link is for another account. Sign in with that one.',
  },
  fresh_session_required: { error: 'permission_denied', message: 'Enter your password again to do this.' },
  verified_email_required: {
    error: 'permission_denied',
    message: 'To book online, confirm your email address under Account first.',
  },
  books_locked: {
    error: 'permission_denied',
    message: 'Only an owner can change a finished visit of an earlier day.',
  },
  time_locked: {
    error: 'permission_denied',
    message: 'Only an owner can enter or move a visit to more than 24 hours ago.',
  },
  not_allowed: { error: 'permission_denied', message: 'You are not allowed to do that.' },

  too_many_holds: {
    error: 'resource_exhausted',
    message: 'Too many bookings are unconfirmed. Open the link in your mail first, or try again later.',
  },
  daily_quota: {
    error: 'resource_exhausted',
    message: 'There were too many requests today. Try again tomorrow, or call the shop.',
  },
  too_many_attempts: {
    error: 'resource_exhausted',
    message: 'Too many failed attempts: try again in {0} min.',
  },

  username_taken: { failure: 'taken', message: 'A user with this username already exists.' },
  taken: { failure: 'taken', message: 'This slot is taken.' },

  wrong_credentials: { failure: 'wrong', message: 'Invalid credentials.' },

  wrong_transition: { failure: 'wrong_state', message: 'The appointment is {0}, and cannot become {1}.' },
  terms_changed: {
    failure: 'wrong_state',
    message: 'The barber, the price or the duration has changed. Check them, and try again.',
  },
  other_phone: { failure: 'wrong_state', message: '{0} is known with the phone number {1}.' },
  hold_not_accepted: { failure: 'wrong_state', message: 'The customer has not accepted this time yet.' },
  hold_not_movable: {
    failure: 'wrong_state',
    message: 'This time has not been accepted yet, and cannot be moved.',
  },
  not_movable: { failure: 'wrong_state', message: 'The appointment is {0}, and cannot be moved.' },
  not_begun: { failure: 'wrong_state', message: 'The appointment has not begun yet.' },
  has_begun: { failure: 'wrong_state', message: 'The appointment has begun. Please call the shop.' },
  moved_too_often: {
    failure: 'wrong_state',
    message: 'This appointment has been changed too often. Please call the shop.',
  },
  not_completed: { failure: 'wrong_state', message: 'Only a completed visit can be rated.' },
  rated_already: { failure: 'wrong_state', message: 'You have rated this visit already.' },
  sign_in_to_delete: {
    failure: 'wrong_state',
    message: 'This booking belongs to an account. Sign in to delete that.',
  },
  confirm_first: { failure: 'wrong_state', message: 'Confirm your booking first.' },
  sign_in_instead: {
    failure: 'wrong_state',
    message: 'This booking belongs to an account. Sign in instead.',
  },
  past_cutoff: {
    failure: 'wrong_state',
    message: 'It is too late to change this appointment online. Please call the shop.',
  },
  day_not_full: { failure: 'wrong_state', message: 'Only a fully booked day has a waiting list.' },
  offers_need_email: {
    failure: 'wrong_state',
    message: 'Offers come by mail. Add your email address under Account first.',
  },
  waiting_already: { failure: 'wrong_state', message: "You are on this day's waiting list already." },
  too_many_waiting_lists: {
    failure: 'wrong_state',
    message: 'You are on {0} waiting lists already. Leave one first.',
  },
  series_collides: {
    failure: 'wrong_state',
    message: 'One of these dates is not free. Nothing was booked.',
  },
  not_repeatable: { failure: 'wrong_state', message: 'Only a confirmed visit can be repeated.' },
  rated_visit: {
    failure: 'wrong_state',
    message: 'The customer has rated this visit, so it stays completed.',
  },
  customer_leaving: { failure: 'wrong_state', message: "This customer's account is being deleted." },
  not_a_hold: { failure: 'wrong_state', message: 'The appointment is {0}, and is not a hold.' },
  visit_changed: { failure: 'wrong_state', message: 'Somebody else has just changed this appointment.' },
  customer_changed: {
    failure: 'wrong_state',
    message: 'Somebody else has just changed this customer. Close this form and start again.',
  },
  not_booked: { failure: 'wrong_state', message: 'This appointment is not booked, and cannot be changed.' },
} as const;
export type RefusalCode = keyof typeof refusals;

/** A rule returns this in place of its result. The page translates it by its code. */
export class Refusal {
  readonly code: RefusalCode;
  readonly values: readonly (string | number)[];

  constructor(code: RefusalCode, ...values: Refusal['values']) {
    this.code = code;
    this.values = values;
  }
}

/** Reads the refusal in an error's details. A code that only a later release knows gives undefined. */
export function refusalIn(details: unknown): Refusal | undefined {
  const { code, values = [] } = (details ?? {}) as Partial<Refusal>;
  return code !== undefined && Object.hasOwn(refusals, code) ? new Refusal(code, ...values) : undefined;
}

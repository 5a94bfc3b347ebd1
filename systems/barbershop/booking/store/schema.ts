import type { Generated } from 'holdfast';
import type { ServiceColour } from '../../contracts/services.ts';
import type { AppointmentState } from '../../contracts/states.ts';
import type { FailedMailTable } from '../../mail/outbox.ts';

export interface BookingTables {
  working_hours: { employee_id: number; hours: string };
  appointments: {
    id: Generated<number>;
    employee_id: number;
    customer_id: number;
    starts_at_ms: number;
    ends_at_ms: number;
    time_zone: string;
    price: number;
    state: AppointmentState;
    /** Empty if the booking needed no saga. */
    transaction_id: string;
    services: Generated<string>;
    cleanup_ms: Generated<number>;
    currency: string | null;
    note: Generated<string>;
    staff_note: Generated<string>;
    revision: Generated<number>;
    quiet_revisions: Generated<number>;
    token: string | null;
    held_until_ms: number | null;
    /** A digest of the network address of a guest who has not confirmed yet. */
    held_by: string | null;
    stars: number | null;
    request_key: string | null;
    /** A digest of the network from which it was booked without a verified address, in a managed shop. */
    booked_from: string | null;
    cancel_reason: Generated<string>;
    /** Set once a part of its time has gone to another visit, so that an undo can take that back. */
    planned_length_ms: number | null;
    planned_cleanup_ms: number | null;
    series_id: number | null;
    /** The barber and the time with which it was imported. */
    import_key: string | null;
    has_reminder: number | null;
  };
  customers: {
    /** The id of the account, or a negative number for a guest. */
    id: number;
    name: Generated<string>;
    email: string | null;
    mailbox: string | null;
    phone: Generated<string>;
    notes: Generated<string>;
    search: Generated<string>;
    /** 1 for a guest who has not yet opened the link to their address. */
    is_provisional: Generated<number>;
    /** The account that has booked for this person, and whose address they follow. */
    guardian_id: number | null;
    is_blocked: Generated<number>;
    /** The language in which they last booked, or which they chose since. An account's own comes first. */
    language: string | null;
    /** The locale of the page on which they last booked, such as en-US. Their mails write times by it. */
    locale: string | null;
    /** Their number in an imported file, which is empty if that had none. Null unless they were imported. */
    imported_number: string | null;
  };
  /** The details that records had before they were merged, by which they are still recognized. */
  customer_aliases: {
    customer_id: number;
    former_id: number;
    name: string;
    email: string | null;
    phone: string;
    imported_number: string | null;
  };
  /** Barbers of imported visits who have no account. */
  former_barbers: { id: Generated<number>; name: string };
  /** Hands out the ids of guests, which are never used again. */
  guest_numbers: { id: Generated<number> };
  shop_settings: { id: number; settings: string };
  /** Makes the ids of calendar entries unique among shops, and independent of the shop's address. */
  shop_identity: { id: number; uid: string };
  services: {
    id: Generated<number>;
    name: string;
    minutes: number;
    cleanup_minutes: number;
    price: number;
    barber_ids: string;
    description: Generated<string>;
    position: Generated<number>;
    group_name: Generated<string>;
    colour: ServiceColour | null;
  };
  /** One row, with the latest test mail. `settings_digest` stands for the settings with which it was sent. */
  mail_tests: { id: number; settings_digest: string; tested_at_ms: number; is_sent: number };
  /** Null stands for the service's own value. */
  barber_terms: { service_id: number; employee_id: number; minutes: number | null; price: number | null };
  blocks: {
    id: Generated<number>;
    employee_id: number | null;
    starts_at_ms: number;
    ends_at_ms: number;
    reason: string;
  };
  waiting: {
    id: Generated<number>;
    customer_id: number;
    date: string;
    choice: string;
    token: string;
    is_confirmed: number;
    /** The hold that is on offer. */
    offer_id: number | null;
    /** The start of an offer that staff took back, which is not offered again. */
    withdrawn_start_ms: number | null;
  };
  /** Each version of a barber's hours, for reports. It is null from their departure on. */
  hours_history: { employee_id: number; from_ms: number; hours: string | null };
  feeds: { employee_id: number; token: string };
  /** The totals outlive the appointments of deleted customers. */
  ratings: { employee_id: number; sum: number; count: number };
  booking_stops: { user_id: number; transaction_id: string };
  erased_users: { user_id: number };
  /** Barbers who want no mails about their bookings. */
  muted_barbers: { employee_id: number };
  booking_failed_mails: FailedMailTable;
  /** One row. The colour is JSON, and the logo is base64. */
  shop_face: {
    id: number;
    title: string;
    colour: string;
    logo_version: string | null;
    privacy: string;
    imprint: string;
    logo: string;
    about: string;
  };
  /** `id` is that of a portrait's barber, or 0 for the cover. The content is base64. */
  pictures: { id: number; version: string; content: string };
  /** Customers who want no mail that asks for a rating. */
  rating_opt_outs: { customer_id: number };
  /** Customers who want no reminder by text message. */
  text_opt_outs: { customer_id: number };
  /** At most one row. */
  text_settings: { id: number; daily_max: number };
  /** It has no number and no words. A test text, and that of a deleted customer, name no visit either. */
  texts: {
    id: Generated<number>;
    appointment_id: number | null;
    customer_id: number | null;
    starts_at_ms: number | null;
    state: 'pending' | 'sent' | 'unsent';
    /** When it entered its state. */
    changed_at_ms: number;
    /** While it is pending, a digest of the day and the number against whose limits it has been counted. */
    counted_as: string | null;
    problem_json: string | null;
  };
  private_calendars: {
    id: Generated<number>;
    employee_id: number;
    /** A secret, which only the fetch reads. */
    url: string;
    host: string;
    /** When a fetch was last asked for, until that has ended. */
    requested_at_ms: number | null;
    fetched_at_ms: number | null;
    /** The end of the time that its busy periods cover. */
    known_until_ms: number | null;
    problem_json: string | null;
    problem_since_ms: number | null;
  };
  busy_periods: { calendar_id: number; starts_at_ms: number; ends_at_ms: number };
  /** `digest` is that of the device's cookie. */
  guest_devices: { digest: string; customer_id: number; ends_at_ms: number };
  /** `digest` is that of the mailbox of a customer who was blocked when they were deleted. */
  kept_blocks: { id: Generated<number>; digest: string };
}

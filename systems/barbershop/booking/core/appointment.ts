import type { AppointmentSlot } from '../../contracts/hours.ts';
import type { AppointmentState } from '../../contracts/states.ts';
import type { Visit } from '../../contracts/visits.ts';

export interface Appointment extends AppointmentSlot {
  readonly id: number;
  readonly employeeId: number;
  readonly customerId: number;
  /** The barber's time zone when the appointment was booked. */
  readonly timeZone: string;
  readonly price: number;
  readonly state: AppointmentState;
  readonly transactionId: string;
  /** The services with their names and prices at the time of booking. `servicesOf` reads it. */
  readonly servicesJson: string;
  /** How long the barber stays occupied after the end. */
  readonly cleanupMs: number;
  /** Null if it was booked before the shop had a currency. */
  readonly currency: string | null;
  /** The customer can read it. */
  readonly note: string;
  readonly staffNote: string;
  /** Counts the changes of its state, and those that the customer is told of. Each drops the unsent mails. */
  readonly revision: number;
  /** Counts the other changes of its time, length or barber. */
  readonly quietRevisions: number;
  /** The secret of the link in its mails. */
  readonly token: string | null;
  /** Set while the customer has yet to accept it. Such a hold occupies its time, and publishes no event. */
  readonly heldUntilMs: number | null;
  readonly stars: number | null;
  readonly cancelReason: string;
  /** Its length and clean-up time before another visit took a part of them. */
  readonly plannedLengthMs: number | null;
  readonly plannedCleanupMs: number | null;
  /** The id of the visit that began its series. */
  readonly seriesId: number | null;
  /** A digest of the network of a guest who has not confirmed yet. */
  readonly heldBy: string | null;
  /** A digest of the network against whose hours it counts. */
  readonly bookedFrom: string | null;
  /** Recognizes a repetition of the request that booked it. */
  readonly requestKey: string | null;
  /** The barber and the time with which it was imported. */
  readonly importKey: string | null;
  /** For an imported visit, 1 once its reminder is scheduled. It is null for the imports before 0.8.0. */
  readonly hasReminder: number | null;
}

export const servicesOf = ({ servicesJson }: Pick<Appointment, 'servicesJson'>): Visit['services'] =>
  JSON.parse(servicesJson);

/** The SEQUENCE of its calendar entry, which must rise with each change of the time (RFC 5545, 3.8.7.4). */
export const calendarSequenceOf = ({ revision, quietRevisions }: Appointment): number =>
  revision + quietRevisions;

/** A hold occupies its time, but is no booking until its customer accepts it. */
export const isHold = <Held extends Pick<Appointment, 'heldUntilMs'>>(
  appointment: Held | undefined,
): appointment is Held & { readonly heldUntilMs: number } =>
  appointment !== undefined && appointment.heldUntilMs !== null;

export const serviceNamesOf = (appointment: Appointment, withoutServices = 'Appointment'): string =>
  servicesOf(appointment)
    .map(({ name }) => name)
    .join(' + ') || withoutServices;

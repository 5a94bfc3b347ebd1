import { defineSaga, HoldfastError } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import type { TransactionClients } from 'holdfast/transactions';
import { z } from 'zod';
import type { SystemChatMessage } from '../../contracts/chat.ts';
import { formatLocalTimeInZone } from '../../contracts/hours.ts';
import { type AppointmentState, appointmentStates } from '../../contracts/states.ts';
import type { Appointment } from '../core/appointment.ts';
import { findAppointment } from '../store/appointments.ts';
import type { BookingTransaction } from '../store/database.ts';
import type { BookingTables } from '../store/schema.ts';
import { setAppointmentState } from './changes.ts';

const Booking = z.object({
  id: z.int(),
  customerId: z.int(),
  employeeId: z.int(),
  startsAtMs: z.int(),
  timeZone: z.string(),
  expiresAtMs: z.number(),
});

// Posting a system message is retried without limit, so that an outage of the chat service delays the message
// instead of cancelling the booking.
const inChat = { service: 'chat', action: 'post-notice', attemptsMax: Number.POSITIVE_INFINITY };

/** Commits if the barber confirms, and is aborted otherwise. */
const booking = defineSaga('booking', Booking)
  .using<ServiceContext<BookingTables>>()
  // The database transaction that starts the saga has already reserved the slot, so this step only needs a
  // compensation.
  .local('hold', { run() {}, compensate: ({ tx, input }) => release(tx, input.id, 'cancelled') })
  .remote('post-request', { ...inChat, input: ({ input }) => appointmentNoticeOf(input, 'requested') })
  .waitFor('reply', {
    timeoutMs: ({ input, host }) => input.expiresAtMs - host.clock.wallMs(),
    payload: z.enum(appointmentStates),
  })
  .local('settle', { run: ({ tx, input, results }) => settleRequest(tx, input, results.reply) })
  .remote('post-outcome', {
    ...inChat,
    input: ({ input, results: { settle } }) =>
      typeof settle === 'string' ? appointmentNoticeOf(input, settle) : settle.notice,
  })
  .step('conclude', {
    run({ results: { settle } }) {
      const state = typeof settle === 'string' ? settle : settle.state;
      if (state !== 'confirmed') throw new HoldfastError('aborted', `The appointment is ${state}.`);
    },
  });

/** Posts a system message in the chat after the booking saga has ended. */
const notice = defineSaga<SystemChatMessage>('booking-notice').remote('post', inChat);

export const bookingSagas = { booking, notice };
export type BookingSagaClients = TransactionClients<typeof bookingSagas>;

/**
 * Returns what became of the request. If it has moved since the saga began, the result also has the notice
 * for its new time. Otherwise it is the bare state, as the sagas of earlier releases have stored it.
 */
async function settleRequest(
  tx: BookingTransaction,
  input: z.infer<typeof Booking>,
  reply: AppointmentState | undefined,
): Promise<AppointmentState | { state: AppointmentState; notice: SystemChatMessage }> {
  const state = reply ?? (await release(tx, input.id, 'expired'));
  const current = (await findAppointment(tx, input.id)) ?? input;
  const hasMoved = current.startsAtMs !== input.startsAtMs || current.employeeId !== input.employeeId;
  return hasMoved ? { state, notice: appointmentNoticeOf(current, state) } : state;
}

/** Frees the slot unless the barber has replied meanwhile. Returns what became of the request. */
async function release(
  tx: BookingTransaction,
  id: number,
  state: AppointmentState,
): Promise<AppointmentState> {
  const appointment = await findAppointment(tx, id);
  if (appointment?.state === 'requested') return (await setAppointmentState(tx, appointment, state)).state;
  const found = appointment?.state ?? 'cancelled';
  return found === 'completed' || found === 'no_show' ? 'confirmed' : found;
}

export function appointmentNoticeOf(
  {
    customerId,
    employeeId,
    startsAtMs,
    timeZone,
  }: Pick<Appointment, 'customerId' | 'employeeId' | 'startsAtMs' | 'timeZone'>,
  state: AppointmentState | 'reminder' | 'moved',
): SystemChatMessage {
  return {
    customerId,
    employeeId,
    text: `Appointment ${state}: ${formatLocalTimeInZone(timeZone, startsAtMs)} (${timeZone}).`,
  };
}

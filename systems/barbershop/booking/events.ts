import { defineEvent } from 'holdfast';
import { z } from 'zod';
import { appointmentStates } from './states.ts';

/** Published when an appointment is requested, and whenever it changes. It carries no names. */
export const AppointmentChanged = defineEvent(
  'booking.appointment-changed',
  z.object({
    appointmentId: z.int(),
    employeeId: z.int(),
    customerId: z.int(),
    startsAtMs: z.int(),
    endsAtMs: z.int(),
    price: z.number(),
    state: z.enum(appointmentStates),
  }),
  ({ appointmentId }) => appointmentId,
);

/** The last state of an appointment that was erased with a user. Its earlier events may have expired. */
export const AppointmentErased = defineEvent(
  'booking.appointment-erased',
  AppointmentChanged.payload,
  ({ appointmentId }) => appointmentId,
);

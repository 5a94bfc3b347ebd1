export const appointmentStates = [
  'requested',
  'confirmed',
  'declined',
  'expired',
  'cancelled',
  'completed',
  'no_show',
] as const;
export type AppointmentState = (typeof appointmentStates)[number];

/** An appointment in one of these states occupies its slot. */
export const slotOccupyingStates: readonly AppointmentState[] = [
  'requested',
  'confirmed',
  'completed',
  'no_show',
];

/** An appointment in one of these states is still to take place. */
export const upcomingAppointmentStates: readonly AppointmentState[] = ['requested', 'confirmed'];

/** An appointment in one of these states has an outcome, and so is in the books. */
export const finishedAppointmentStates: readonly AppointmentState[] = ['completed', 'no_show'];

/** A guest is a customer without an account. The ids of accounts are positive. */
export const isGuest = (customerId: number): boolean => customerId < 0;

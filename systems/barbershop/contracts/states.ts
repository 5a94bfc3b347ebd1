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

export interface AppointmentTransition {
  readonly from: readonly AppointmentState[];
  readonly to: AppointmentState;
  readonly isForCustomer?: boolean;
  /** Why staff cancel or decline. */
  readonly reason?: string | undefined;
  /** Set if the caller sends one mail about several appointments. */
  readonly skipsMails?: boolean;
}

export const appointmentTransitions = {
  confirm: { from: ['requested'], to: 'confirmed' },
  decline: { from: ['requested'], to: 'declined' },
  complete: { from: ['confirmed'], to: 'completed' },
  noShow: { from: ['confirmed'], to: 'no_show' },
  undo: { from: ['no_show', 'completed'], to: 'confirmed' },
  cancel: { from: upcomingAppointmentStates, to: 'cancelled', isForCustomer: true },
} satisfies Record<string, AppointmentTransition>;

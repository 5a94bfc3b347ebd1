export const states = [
  'requested',
  'confirmed',
  'declined',
  'expired',
  'cancelled',
  'completed',
  'no_show',
] as const;
export type State = (typeof states)[number];

/** An appointment in one of these states occupies its slot. */
export const liveStates: readonly State[] = ['requested', 'confirmed', 'completed', 'no_show'];

/** An appointment in one of these states is still to take place. */
export const openStates: readonly State[] = ['requested', 'confirmed'];

export interface Transition {
  readonly from: readonly State[];
  readonly to: State;
  readonly isForCustomer?: boolean;
}

export const transitions = {
  confirm: { from: ['requested'], to: 'confirmed' },
  decline: { from: ['requested'], to: 'declined' },
  complete: { from: ['confirmed'], to: 'completed' },
  noShow: { from: ['confirmed'], to: 'no_show' },
  cancel: { from: openStates, to: 'cancelled', isForCustomer: true },
} satisfies Record<string, Transition>;

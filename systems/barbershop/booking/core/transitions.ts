import { Refusal } from '../../contracts/refusals.ts';
import type { ShopSettings } from '../../contracts/shop.ts';
import { type AppointmentState, upcomingAppointmentStates } from '../../contracts/states.ts';
import { type Appointment, isHold } from './appointment.ts';
import { type KnownMode, rulesOfMode } from './modes.ts';
import { hourMs } from './periods.ts';

export interface AppointmentTransition {
  readonly from: readonly AppointmentState[];
  readonly to: AppointmentState;
  readonly isForCustomer?: boolean;
  /** Why staff cancel or decline. */
  readonly reason?: string | undefined;
  /** Set if the caller sends one mail about several appointments, or none. */
  readonly skipsMails?: boolean;
  /** False if staff tell the customer themselves. */
  readonly tellsCustomer?: boolean;
}

/** How the customer hears of a change that staff make. */
export type Announcement = Pick<AppointmentTransition, 'reason' | 'tellsCustomer'>;

export const appointmentTransitions = {
  confirm: { from: ['requested'], to: 'confirmed' },
  decline: { from: ['requested'], to: 'declined' },
  complete: { from: ['confirmed'], to: 'completed' },
  noShow: { from: ['confirmed'], to: 'no_show' },
  undo: { from: ['no_show', 'completed'], to: 'confirmed' },
  cancel: { from: upcomingAppointmentStates, to: 'cancelled', isForCustomer: true },
} satisfies Record<string, AppointmentTransition>;

type Changeable = Pick<Appointment, 'state' | 'startsAtMs' | 'heldUntilMs'>;

export interface TransitionRequest {
  readonly by: 'customer' | 'staff';
  readonly mode: KnownMode;
}

export function checkTransition(
  appointment: Changeable,
  { from, to }: AppointmentTransition,
): Refusal | undefined {
  if (!from.includes(appointment.state)) return new Refusal('wrong_transition', appointment.state, to);
  return isHold(appointment) && to === 'confirmed' ? new Refusal('hold_not_accepted') : undefined;
}

/** Whether this person may ask for the transition at this time. */
export function checkTransitionRequest(
  appointment: Changeable,
  { to, isForCustomer }: AppointmentTransition,
  { by, mode }: TransitionRequest,
  nowMs: number,
): Refusal | undefined {
  if (by === 'customer' && !isForCustomer) return new Refusal('not_allowed');
  if (!rulesOfMode(mode).followsClock) return undefined;
  if (by === 'customer') return checkNotBegun(appointment, nowMs);

  const isOutcome = to === 'completed' || to === 'no_show';
  return isOutcome && appointment.startsAtMs > nowMs ? new Refusal('not_begun') : undefined;
}

export const checkNotBegun = ({ startsAtMs }: Changeable, nowMs: number): Refusal | undefined =>
  startsAtMs <= nowMs ? new Refusal('has_begun') : undefined;

/** The cut-off binds a customer only once the shop has confirmed. */
export function checkCutoff(
  { state, startsAtMs }: Changeable,
  { cutoff_hours: hours }: Pick<ShopSettings, 'cutoff_hours'>,
  nowMs: number,
): Refusal | undefined {
  if (!hours || state !== 'confirmed') return undefined;
  return startsAtMs - nowMs < hours * hourMs ? new Refusal('past_cutoff') : undefined;
}

export function checkMovable(appointment: Changeable): Refusal | undefined {
  const { state } = appointment;
  if (isHold(appointment)) return new Refusal('hold_not_movable');
  return upcomingAppointmentStates.includes(state) ? undefined : new Refusal('not_movable', state);
}

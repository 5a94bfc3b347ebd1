import { slotOccupyingStates, upcomingAppointmentStates } from '../../../contracts/states.ts';
import type { Visit } from '../../../contracts/visits.ts';
import { isLocked } from '../../desk/books.ts';
import { minutesOf, overlap, type Period, periodFrom } from '../../desk/periods.ts';
import { canMove } from '../../desk/seen.ts';
import type { GridColumn, GridLayout } from './layout.ts';

const stepMinutes = 5;
/** How near a neighbour attracts a drop. It reaches further for one that would be refused otherwise. */
const snapMinutes = { free: 5, taken: 12 };

/** A visit as it was when it was picked up, and what the pointer holds of it. */
export interface Grip {
  readonly kind: 'move' | 'resize';
  readonly visit: Visit;
  readonly origin: GridColumn;
}

/** Where a dragged visit would be. */
export interface Drop extends Grip, Period {
  readonly column: GridColumn;
  /** The visit on which it would be dropped, and with which it would swap. */
  readonly partner?: Visit | undefined;
}

export const canResize = (visit: Visit): boolean =>
  visit.held_until === null && slotOccupyingStates.includes(visit.state) && !isLocked(visit);

export const dropAtOrigin = (grip: Grip): Drop => ({
  ...grip,
  partner: undefined,
  column: grip.origin,
  starts_at: grip.visit.starts_at,
  ends_at: grip.visit.ends_at,
});

export const isAtOrigin = ({ visit, column, starts_at, ends_at }: Drop): boolean =>
  column.barberId === visit.employee_id && starts_at === visit.starts_at && ends_at === visit.ends_at;

/** The pointer is over `column`, `minutes` further down the axis. A sideways move keeps the time. */
export function dropOf(grip: Grip, column: GridColumn, minutes: number, layout: GridLayout): Drop {
  const { kind, visit, origin } = grip;
  const isLevel = Math.abs(minutes) < stepMinutes / 2;
  if (isLevel && (kind === 'resize' || column.key === origin.key)) return dropAtOrigin(grip);

  const held = origin.minuteOf(kind === 'move' ? visit.starts_at : visit.ends_at);
  if (isLevel) return dropAt(grip, column, held, layout);

  const pointed = held + minutes;
  const onStep = dropAt(grip, column, Math.round(pointed / stepMinutes) * stepMinutes, layout);
  const distanceOf = (minute: number): number => Math.abs(minute - pointed);
  const reach = isTaken(onStep) ? snapMinutes.taken : snapMinutes.free;
  const touching = touchingMinutesOf(onStep)
    .filter((minute) => distanceOf(minute) < reach)
    .sort((one, other) => distanceOf(one) - distanceOf(other))
    .map((minute) => dropAt(grip, column, minute, layout));
  return touching.find((drop) => !isTaken(drop)) ?? onStep;
}

/** Puts what the pointer holds, the visit's start or its end, at a minute of the axis. */
function dropAt(grip: Grip, column: GridColumn, minute: number, layout: GridLayout): Drop {
  const { kind, visit, origin } = grip;
  if (kind === 'move') {
    const start = Math.min(Math.max(minute, layout.fromMinute), layout.toMinute - stepMinutes);
    return { ...grip, column, ...periodFrom(column.timestampAt(start), minutesOf(visit)) };
  }

  const length = minutesOf({ ...visit, ends_at: origin.timestampAt(Math.min(minute, layout.toMinute)) });
  return {
    ...dropAtOrigin(grip),
    ...periodFrom(visit.starts_at, Math.max(stepMinutes, Math.round(length))),
  };
}

/** The minutes at which the held start or end leaves no gap to another visit, counting the clean-up times. */
function touchingMinutesOf({ kind, visit, column }: Drop): number[] {
  return column.visits
    .filter(({ id }) => id !== visit.id)
    .flatMap((other) => {
      const endBefore = column.minuteOf(other.starts_at) - visit.cleanup_minutes;
      const startAfter = column.minuteOf(other.ends_at) + other.cleanup_minutes;
      return kind === 'move' ? [endBefore - minutesOf(visit), startAfter] : [endBefore];
    });
}

export const withLength = (drop: Drop, minutes: number): Drop => ({
  ...drop,
  ...periodFrom(drop.starts_at, minutes),
});

const withCleanup = (period: Period, { cleanup_minutes }: Visit): Period =>
  periodFrom(period.starts_at, minutesOf(period) + cleanup_minutes);

/** The time of a visit that no other can get. A finished one gives up all but its first minute. */
function keptTimeOf(visit: Visit): Period | undefined {
  if (upcomingAppointmentStates.includes(visit.state)) return withCleanup(visit, visit);
  return visit.state === 'completed' ? periodFrom(visit.starts_at, 1) : undefined;
}

/** The first visit that the page knows to be in the way. The server has the last word. */
export const obstacleOf = (drop: Drop): Visit | undefined =>
  drop.column.visits.find((other) => {
    const kept = other.id === drop.visit.id ? undefined : keptTimeOf(other);
    return kept !== undefined && overlap(kept, withCleanup(drop, drop.visit));
  });

export const isTaken = (drop: Drop): boolean => obstacleOf(drop) !== undefined;

/** The visit under the pointer, which is at this minute of the axis, if the dragged one can swap with it. */
export function partnerAt(drop: Drop, minute: number): Visit | undefined {
  const { kind, visit, column } = drop;
  if (kind !== 'move' || !isTaken(drop)) return undefined;

  const isUnderPointer = (other: Visit): boolean =>
    column.minuteOf(other.starts_at) <= minute && minute < column.minuteOf(other.ends_at);
  return column.visits.find((other) => other.id !== visit.id && canMove(other) && isUnderPointer(other));
}

export function isOutsideHours(drop: Drop): boolean {
  const { open, blocks, busy } = drop.column;
  const isOpen = open.some((each) => each.starts_at <= drop.starts_at && drop.ends_at <= each.ends_at);
  return !isOpen || [...blocks, ...busy].some((period) => overlap(period, drop));
}

import type { AppointmentSlot } from '../../contracts/hours.ts';
import { Refusal } from '../../contracts/refusals.ts';
import type { ShopSettings } from '../../contracts/shop.ts';
import { limits } from '../limits.ts';
import type { BookableBarber, Order, Terms } from './orders.ts';
import { findOverlap, firmPartsOf, type OccupiedPeriod } from './overlap.ts';
import { contains, includesInstant, joinPeriods, minuteMs, overlaps, totalMsOf } from './periods.ts';

/** A break or days off of one barber or, without `employeeId`, a time when the shop is closed. */
export interface BlockedTime extends AppointmentSlot {
  readonly id: number;
  readonly employeeId: number | null;
  readonly reason: string;
}

export const blocksOfBarber = (blocks: readonly BlockedTime[], barberId: number): BlockedTime[] =>
  blocks.filter(({ employeeId }) => employeeId === null || employeeId === barberId);

/** What one private calendar says about a period. */
export interface BusyTime {
  readonly employeeId: number;
  readonly periods: readonly AppointmentSlot[];
  /** Nothing is known about the time from here on. */
  readonly knownUntilMs: number | null;
}

/** The periods in which a barber is busy by any of their calendars. */
export const busyPeriodsOf = (busy: readonly BusyTime[], barberId: number): AppointmentSlot[] =>
  joinPeriods(busy.filter(({ employeeId }) => employeeId === barberId).flatMap(({ periods }) => periods));

const unknownPeriodsOf = (busy: readonly BusyTime[], barberId: number): AppointmentSlot[] =>
  busy.flatMap(({ employeeId, knownUntilMs }) =>
    employeeId === barberId && knownUntilMs !== null
      ? [{ startsAtMs: knownUntilMs, endsAtMs: Number.MAX_SAFE_INTEGER }]
      : [],
  );

/** One barber's time around a period. */
export interface Chair {
  readonly barber: BookableBarber;
  readonly terms: Terms;
  readonly ranges: readonly AppointmentSlot[];
  /** The ranges, joined where they touch. */
  readonly open: readonly AppointmentSlot[];
  readonly blocked: readonly AppointmentSlot[];
  /** Appointments with their clean-up time. */
  readonly occupied: readonly OccupiedPeriod[];
}

/** A free time of one barber. It stays free only within the transaction that found it. */
export interface Placement extends AppointmentSlot, Omit<Terms, 'durationMs'> {
  readonly employeeId: number;
  readonly timeZone: string;
}

/** What is known about a period. */
interface Schedule {
  readonly rangesOf: (barber: BookableBarber) => readonly AppointmentSlot[];
  readonly blocks: readonly BlockedTime[];
  readonly busy?: readonly BusyTime[];
  readonly occupied: readonly OccupiedPeriod[];
}

export function chairsOf(
  { options, replacesId, swapsWithId, reusesTimeAtMs, ignoresHorizon }: Order,
  { rangesOf, blocks, busy = [], occupied }: Schedule,
): Chair[] {
  const staying = occupied.filter(({ id }) => id !== replacesId && id !== swapsWithId);

  return options.map(({ barber, terms }) => {
    const ranges = rangesOf(barber);
    const others = staying.filter(({ employeeId }) => employeeId === barber.id);
    return {
      barber,
      terms,
      ranges,
      open: joinPeriods(ranges),
      blocked: [
        ...blocksOfBarber(blocks, barber.id),
        ...busyPeriodsOf(busy, barber.id),
        ...(ignoresHorizon ? [] : unknownPeriodsOf(busy, barber.id)),
      ],
      occupied: firmPartsOf(others, reusesTimeAtMs),
    };
  });
}

/** Cleaning up may go on after closing time. */
function isOpenAt({ terms, open, blocked }: Chair, startsAtMs: number): boolean {
  const slot = { startsAtMs, endsAtMs: startsAtMs + terms.durationMs };
  return open.some((each) => contains(each, slot)) && !blocked.some((each) => overlaps(each, slot));
}

function isFreeAt({ terms: { durationMs, cleanupMs }, occupied }: Chair, startsAtMs: number): boolean {
  return findOverlap(occupied, { startsAtMs, endsAtMs: startsAtMs + durationMs, cleanupMs }) === undefined;
}

/** Times are offered on the barber's grid, and right after another appointment, which leaves no gap. */
function startsOf({ barber, ranges, occupied, blocked }: Chair): number[] {
  const starts = [...occupied, ...blocked].map(
    ({ endsAtMs }) => Math.ceil(endsAtMs / limits.offeredStepMs) * limits.offeredStepMs,
  );
  for (const { startsAtMs, endsAtMs } of ranges) {
    for (let atMs = startsAtMs; atMs < endsAtMs; atMs += barber.hours.slot_minutes * minuteMs)
      starts.push(atMs);
  }
  return starts;
}

export const canStartAt = (chairs: readonly Chair[], startsAtMs: number): boolean =>
  chairs.some((chair) => isOpenAt(chair, startsAtMs) && isFreeAt(chair, startsAtMs));

/** The starts within `bookable` at which any barber works, in order, and those at which one is free. */
export function offeredStarts(
  chairs: readonly Chair[],
  bookable: AppointmentSlot,
): { open: number[]; free: Set<number> } {
  const open = new Set<number>();
  const free = new Set<number>();
  for (const chair of chairs) {
    for (const atMs of startsOf(chair)) {
      if (free.has(atMs) || !includesInstant(bookable, atMs) || !isOpenAt(chair, atMs)) continue;
      open.add(atMs);
      if (isFreeAt(chair, atMs)) free.add(atMs);
    }
  }
  return { open: [...open].sort((one, other) => one - other), free };
}

/** Chooses the least busy of the barbers who are free at this time. */
export function choosePlacement(
  chairs: readonly Chair[],
  startsAtMs: number,
  { isOutsideHoursAllowed = false } = {},
): Placement | Refusal {
  const working = chairs.filter((chair) => isOutsideHoursAllowed || isOpenAt(chair, startsAtMs));
  if (working.length === 0) return new Refusal('outside_hours');

  const [chosen] = working
    .filter((chair) => isFreeAt(chair, startsAtMs))
    .sort((one, other) => totalMsOf(one.occupied) - totalMsOf(other.occupied));
  if (chosen === undefined) return new Refusal('taken');

  const { durationMs, ...terms } = chosen.terms;
  return {
    ...terms,
    employeeId: chosen.barber.id,
    timeZone: chosen.barber.hours.time_zone,
    startsAtMs,
    endsAtMs: startsAtMs + durationMs,
  };
}

/** `bookable` is the period between the shop's notice and its horizon. */
export function checkStart(
  settings: ShopSettings,
  bookable: AppointmentSlot,
  startsAtMs: number,
  nowMs: number,
): Refusal | undefined {
  if (startsAtMs <= nowMs) return new Refusal('in_past');
  if (startsAtMs < bookable.startsAtMs) return new Refusal('too_soon', settings.notice_minutes);
  return startsAtMs < bookable.endsAtMs
    ? undefined
    : new Refusal('too_far_ahead', Number(settings.horizon_days));
}

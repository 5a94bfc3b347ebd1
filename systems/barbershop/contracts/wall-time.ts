// A wall time is what a clock shows, counted in milliseconds as if its zone were UTC.

const minuteMs = 60_000;
const dayMs = 86_400_000;

export interface ZoneOffsets {
  offsetMsAt(atMs: number): number;
}

/**
 * What becomes of a time that the clocks skip, such as 02:30 when they jump from 02:00 to 03:00. `next` is
 * 03:00, `shifted` is 03:30 (RFC 5545, 3.3.5), and `none` has no instant.
 */
type SkippedTimeRule = 'next' | 'shifted' | 'none';

/** The instants at which a zone's clocks show a time, in order. There are two when the clocks go back. */
export function instantsOf(wallMs: number, zone: ZoneOffsets, skipped: 'none'): number[];
export function instantsOf(
  wallMs: number,
  zone: ZoneOffsets,
  skipped: 'next' | 'shifted',
): [number, ...number[]];
export function instantsOf(wallMs: number, zone: ZoneOffsets, skipped: SkippedTimeRule): number[] {
  const byEarlierOffset = wallMs - zone.offsetMsAt(wallMs - dayMs);
  const byLaterOffset = wallMs - zone.offsetMsAt(wallMs + dayMs);
  if (byEarlierOffset === byLaterOffset) return [byEarlierOffset];

  const shownAt = (atMs: number): number => atMs + zone.offsetMsAt(atMs);
  const instants = [byEarlierOffset, byLaterOffset].filter((atMs) => shownAt(atMs) === wallMs);
  if (instants.length > 0 || skipped === 'none') return instants;
  if (skipped === 'shifted') return [byEarlierOffset];

  let atMs = byLaterOffset;
  while (shownAt(atMs) < wallMs) atMs += minuteMs;
  return [atMs];
}

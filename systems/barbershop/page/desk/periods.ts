import type { Block } from '../../contracts/desk.ts';

export type Period = Pick<Block, 'starts_at' | 'ends_at'>;

const minuteMs = 60_000;

export const timestampOf = (atMs: number): string => new Date(atMs).toISOString();

export const minutesOf = ({ starts_at, ends_at }: Period): number =>
  (Date.parse(ends_at) - Date.parse(starts_at)) / minuteMs;

export const periodFrom = (starts_at: string, minutes: number): Period => ({
  starts_at,
  ends_at: timestampOf(Date.parse(starts_at) + minutes * minuteMs),
});

export const overlap = (one: Period, other: Period): boolean =>
  Date.parse(one.starts_at) < Date.parse(other.ends_at) &&
  Date.parse(other.starts_at) < Date.parse(one.ends_at);

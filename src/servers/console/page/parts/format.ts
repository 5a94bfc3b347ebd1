import type { ServiceMetricsRow } from '../../wire.ts';

/** Formats numbers for display: short, and always with a unit. */

const counts = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

export function formatRate(perS: number | null | undefined): string {
  if (perS === null || perS === undefined) return '–';
  return perS < 10 ? tenths(perS) : counts.format(perS);
}

const tenths = (value: number): string => String(Math.round(value * 10) / 10);

export function formatDuration(ms: number | null | undefined): string {
  if (ms === null || ms === undefined) return '–';
  if (ms < 10) return `${tenths(ms)} ms`;
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  return ms < 60_000 ? `${tenths(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`;
}

/** Formats a fraction as a percentage. A nonzero fraction is never shown as 0. */
export function formatPercent(share: number): string {
  if (share === 0 || Number.isNaN(share)) return '0 %';
  if (share < 0.001) return '<0.1 %';
  return share < 0.1 ? `${(share * 100).toFixed(1)} %` : `${Math.round(share * 100)} %`;
}

export const formatErrorRate = (row: Pick<ServiceMetricsRow, 'perS' | 'errorsPerS'> | undefined): string =>
  formatPercent(row ? row.errorsPerS / (row.perS || 1) : 0);

export function formatBytes(count: number | null): string {
  return count === null ? '–' : `${Math.round(count / 1024 ** 2)} MB`;
}

export const formatCount = (value: number): string => counts.format(value);

export function formatTimeOfDay(atMs: number, withSeconds = true): string {
  const time = new Date(atMs).toTimeString();
  return time.slice(0, withSeconds ? 8 : 5);
}

/** Formats an age, such as `4 s`, `12 min` or `3 h`. */
export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  if (seconds < 60) return `${seconds} s`;
  return seconds < 3_600 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3_600)} h`;
}

export const formatDateAndTime = (atMs: number): string =>
  new Date(atMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

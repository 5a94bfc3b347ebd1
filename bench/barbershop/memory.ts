import { readFileSync, writeFileSync } from 'node:fs';

interface Process {
  readonly pid?: number | undefined;
}

/** The resident size of a process on Linux: `VmRSS` is the current one, and `VmHWM` the peak. */
export function residentMib({ pid }: Process, figure: 'VmRSS' | 'VmHWM' = 'VmRSS'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`${figure}:\\s*(\\d+)`).exec(status)?.[1]) / 1_024;
}

export const resetPeak = ({ pid }: Process): void => writeFileSync(`/proc/${pid}/clear_refs`, '5');

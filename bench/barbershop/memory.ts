import { readFileSync, writeFileSync } from 'node:fs';

/** The resident size of a process on Linux: `VmRSS` is the current one, and `VmHWM` the peak. */
export function residentMib(pid: number, figure: 'VmRSS' | 'VmHWM' = 'VmRSS'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`${figure}:\\s*(\\d+)`).exec(status)?.[1]) / 1_024;
}

export const resetPeak = (pid: number): void => writeFileSync(`/proc/${pid}/clear_refs`, '5');

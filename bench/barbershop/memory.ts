import { readFileSync } from 'node:fs';

interface Process {
  readonly pid?: number | undefined;
}

/** The resident size of a process on Linux. */
export function residentMib({ pid }: Process): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(/VmRSS:\s*(\d+)/.exec(status)?.[1]) / 1_024;
}

// Reads the CPU time and the memory of a tree of processes. Needs Linux.

import { readdirSync, readFileSync } from 'node:fs';
import { cpuUsOf } from '../measure/child.ts';

/** Returns an empty text for a process that has ended. */
function readProc(pid: string, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/** The fields of `stat` that follow the program's name. */
const statusOf = (pid: string): string[] => readProc(pid, 'stat').split(') ').at(-1)?.split(' ') ?? [];

/** Includes the children that have ended. Returns 0 if the process itself has ended. */
export function cpuMsOf(pid: string): number {
  try {
    return cpuUsOf(Number(pid), true) / 1_000;
  } catch {
    return 0;
  }
}

const mibOf = (pid: string, field: string): number =>
  Number(new RegExp(`^${field}: +(\\d+)`, 'm').exec(readProc(pid, 'smaps_rollup'))?.[1] ?? 0) / 1024;

export const proportionalMibOf = (pid: string): number => mibOf(pid, 'Pss');

/** Leaves out the pages that processes share, such as those of the Node binary. */
export const privateMibOf = (pid: string): number =>
  mibOf(pid, 'Private_Clean') + mibOf(pid, 'Private_Dirty');

export function sumOverDescendants(measure: (pid: string) => number, root = process.pid): number {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const childrenOf = Map.groupBy(pids, (pid) => statusOf(pid)[1]);
  const below = (parent: string): number =>
    (childrenOf.get(parent) ?? []).reduce((sum, pid) => sum + measure(pid) + below(pid), 0);
  return below(String(root));
}

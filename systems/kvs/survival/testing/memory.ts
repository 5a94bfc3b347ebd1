import { readdirSync, readFileSync } from 'node:fs';
import type { KvsInstanceProcess } from '../../testing/instance.ts';

/** Returns the resident memory of a replica's process in MiB, as Linux reports it. */
export function residentMib({ address }: KvsInstanceProcess): number {
  for (const pid of readdirSync('/proc')) {
    if (!/^\d+$/.test(pid) || !isProcessOf(pid, address)) continue;
    const kib = /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return Number(kib) / 1024;
  }
  throw new Error(`No process has the address ${address}.`);
}

function isProcessOf(pid: string, address: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0').includes(`SOCKET_ADDRESS=${address}`);
  } catch {
    // The process has exited or belongs to another user.
    return false;
  }
}

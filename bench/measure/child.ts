import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

/** A process under measurement. It is ready when it prints a line `ready <port>`. */
export interface MeasuredProcess {
  readonly pid: number;
  readonly port: number;
  /** User and system time of the process so far, all its threads, in microseconds. */
  cpuUs(): number;
  /** Resident memory in MiB. */
  memoryMib(): number;
  stop(): Promise<void>;
}

/** Linux counts a process's time in ticks of 10 ms. */
const tickUs = 10_000;

export async function startMeasuredProcess(
  file: string,
  args: readonly string[] = [],
  env: Readonly<Record<string, string>> = {},
): Promise<MeasuredProcess> {
  const child = spawn(process.execPath, [file, ...args], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream });
  for await (const line of lines) {
    const match = /^ready (\d+)$/.exec(line);
    if (match === null) continue;
    (child.stdout as NodeJS.ReadableStream).resume();
    return toMeasuredProcess(child, Number(match[1]));
  }
  throw new Error(`${file} ended before it was ready.`);
}

export function toMeasuredProcess(child: ChildProcess, port: number): MeasuredProcess {
  const pid = child.pid as number;
  return {
    pid,
    port,
    cpuUs: () => cpuUsOf(pid),
    memoryMib: () => memoryMibOf(pid),
    async stop() {
      if (child.exitCode !== null || child.signalCode !== null) return;
      child.kill('SIGKILL');
      await once(child, 'exit');
    },
  };
}

/** `withEnded` adds the time of the children that have ended. */
export function cpuUsOf(pid: number, withEnded = false): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  // The process name may contain spaces and parentheses, so the numeric fields start after the last `)`.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields.slice(11, withEnded ? 15 : 13).reduce((sum, ticks) => sum + Number(ticks), 0) * tickUs;
}

export function memoryMibOf(pid: number): number {
  const match = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${pid}/status`, 'latin1'));
  return Number(match?.[1] ?? 0) / 1024;
}

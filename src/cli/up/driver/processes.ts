import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { promisify } from 'node:util';

/** Information about another process: from /proc on Linux, and from system tools elsewhere. */
export interface OsProcessDetails {
  readonly parentPid: number;
  /**
   * The start time in clock ticks since boot. With the pid, it identifies a process until the next reboot.
   */
  readonly startTicks: string;
  readonly state: string;
}

/** Returns undefined if the process has ended or is another user's, or if there is no /proc. */
function fromProc<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Undefined when there is no such process, or no /proc. */
export function readOsProcessDetails(pid: number): OsProcessDetails | undefined {
  const stat = fromProc(() => readFileSync(`/proc/${pid}/stat`, 'latin1'));
  // proc(5): pid (comm) state ppid ... starttime is field 22; comm may hold blanks and parentheses.
  const fields = stat?.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (
    fields && { state: String(fields[0]), parentPid: Number(fields[1]), startTicks: String(fields[19]) }
  );
}

/** Whether a process with this pid and start time is running. A zombie counts as ended. */
export function isProcessRunning(pid: number, startTicks?: string | undefined): boolean {
  const facts = readOsProcessDetails(pid);
  if (facts !== undefined) {
    return facts.state !== 'Z' && (startTicks === undefined || facts.startTicks === startTicks);
  }
  if (process.platform === 'linux') return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/** Returns the command line of a process in one line, or undefined. */
export function commandLineOf(pid: number): string | undefined {
  const read = (name: string) => fromProc(() => readFileSync(`/proc/${pid}/${name}`, 'utf8'));
  return read('cmdline')?.split('\0').filter(Boolean).join(' ') || read('comm')?.trim();
}

export interface PortOwner {
  readonly pid: number;
  /** The program's name, such as `node`. */
  readonly name: string;
  /** The command line if it is known, such as `node server.js`. */
  readonly commandLine: string | undefined;
}

/**
 * Finds the listener on a TCP port. Returns undefined if that is unknown (another user's process, no tool).
 */
export async function portOwner(port: number): Promise<PortOwner | undefined> {
  if (process.platform === 'linux') return linuxPortOwner(port);
  return process.platform === 'win32' ? undefined : lsofPortOwner(port);
}

function linuxPortOwner(port: number): PortOwner | undefined {
  const sockets = new Set(
    ['tcp', 'tcp6'].flatMap((table) => listeningInodes(table, port)).map((inode) => `socket:[${inode}]`),
  );
  if (sockets.size === 0) return undefined;
  for (const name of readdirSync('/proc')) {
    const pid = Number(name);
    if (!Number.isInteger(pid) || !holds(pid, sockets)) continue;
    const commandLine = commandLineOf(pid);
    const program = commandLine?.split(' ')[0]?.split('/').at(-1);
    return { pid, name: program ?? 'a process', commandLine };
  }
  return undefined;
}

function listeningInodes(table: string, port: number): string[] {
  const listening = '0A';
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const rows = fromProc(() => readFileSync(`/proc/net/${table}`, 'latin1').split('\n').slice(1)) ?? [];
  return rows.flatMap((row) => {
    const [, local, , state, , , , , , inode] = row.trim().split(/\s+/);
    return local?.endsWith(wanted) && state === listening && inode !== undefined ? [inode] : [];
  });
}

function holds(pid: number, sockets: ReadonlySet<string>): boolean {
  const fds = fromProc(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  return fds.some((fd) => sockets.has(fromProc(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? ''));
}

const run = promisify(execFile);

async function lsofPortOwner(port: number): Promise<PortOwner | undefined> {
  try {
    const { stdout } = await run('lsof', ['-nP', `-iTCP:${port}`, '-sTCP:LISTEN', '-Fpc'], {
      timeout: 2000,
    });
    const pid = Number(/^p(\d+)$/m.exec(stdout)?.[1]);
    if (!Number.isInteger(pid)) return undefined;
    const shown = await run('ps', ['-o', 'command=', '-p', String(pid)], { timeout: 2000 });
    const name = /^c(.+)$/m.exec(stdout)?.[1] ?? 'a process';
    return { pid, name, commandLine: shown.stdout.trim() || undefined };
  } catch {
    return undefined;
  }
}

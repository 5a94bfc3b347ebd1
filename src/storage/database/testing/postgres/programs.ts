import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chown, mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { findProgram } from '../../../private-servers/index.ts';

/** The servers refuse to run as root, so root runs them as `nobody`. */
const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
const options = { ...user, cwd: '/', env: { PATH: process.env.PATH, LC_ALL: 'C' } };

function locate(program: string): string {
  // Debian keeps PgBouncer in /usr/sbin, which an ordinary user's PATH lacks.
  const found = findProgram(program, [process.env.PATH ?? '', '/usr/sbin'].join(path.delimiter));
  if (found !== undefined) return found;
  throw new Error(`This test needs ${program} (Debian: apt-get install postgresql pgbouncer).`);
}

/** Creates a temporary folder that the programs may write to. */
export async function createPostgresTempFolder(): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-postgres-'));
  if (user !== undefined) await chown(folder, user.uid, user.gid);
  return folder;
}

export async function runPostgresProgram(program: string, args: readonly string[]): Promise<void> {
  await promisify(execFile)(locate(program), args, options);
}

/** Starts a server, and resolves when it logs a line that matches `ready`. */
export async function startPostgresProgram(
  program: string,
  args: readonly string[],
  ready: RegExp,
): Promise<ChildProcess> {
  const child = spawn(locate(program), args, { ...options, stdio: ['ignore', 'ignore', 'pipe'] });
  const onExit = (): void => void child.kill('SIGQUIT');
  process.once('exit', onExit);
  let lastLines: string[] = [];
  await new Promise<void>((resolve, reject) => {
    createInterface({ input: child.stderr }).on('line', (line) => {
      lastLines = [...lastLines.slice(-4), line];
      if (ready.test(line)) resolve();
    });
    child.once('error', reject).once('close', () => {
      process.off('exit', onExit);
      reject(new Error(`${program} exited before it was ready:\n${lastLines.join('\n')}`));
    });
  });
  return child;
}

/** Resolves when the program and its children have exited. */
export async function stopPostgresProgram(
  child: ChildProcess | undefined,
  signal: NodeJS.Signals,
): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  child.kill(signal);
  await once(child, 'close');
}

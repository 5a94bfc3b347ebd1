import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { reservePort } from '../../../foundation/ports/index.ts';
import { commandError } from '../../invocation.ts';
import { limits } from '../../limits.ts';
import { sanitizeLine } from '../../terminal/safe-line.ts';
import { portOwner } from './processes.ts';

export interface InstancePortRequest {
  readonly service: string;
  readonly instance: string;
  /** The port, or 0 for any free one. */
  readonly port: number;
}

interface AssignOptions {
  /** The config file, for error messages. */
  readonly config?: string | undefined;
  /** How long to wait for ports in use, whose owners are about to exit. */
  readonly waitMs?: number;
  /** Ports that were assigned earlier, and that are free only because their processes have not started. */
  readonly reserved?: readonly InstancePortRequest[];
}

/**
 * Checks that every port is free by listening on it, and replaces port 0 with a free one. Throws with a line
 * for each unavailable port.
 */
export async function assignPorts<Wanted extends InstancePortRequest>(
  host: string,
  wanted: readonly Wanted[],
  { config, waitMs = 0, reserved = [] }: AssignOptions = {},
): Promise<Wanted[]> {
  const endMs = performance.now() + waitMs;
  for (;;) {
    const tried = await tryAll(host, wanted, reserved);
    const failed = tried.filter(({ code }) => code !== undefined);
    if (failed.length === 0) return tried.map(({ spec, port }) => ({ ...spec, port }));
    if (failed.some(({ code }) => code !== 'EADDRINUSE') || performance.now() >= endMs) {
      const lines = await Promise.all(failed.map((attempt) => describe(attempt, config)));
      throw commandError(lines.join('\n'));
    }
    await setTimeout(limits.portPollMs);
  }
}

interface Attempt<Wanted> {
  readonly spec: Wanted;
  /** The port that was listened on. */
  port: number;
  /** The error code, if listening failed. */
  code?: string | undefined;
}

/** Holds every port until the last is tried, so that no process gets a free port that another needs. */
async function tryAll<Wanted extends InstancePortRequest>(
  host: string,
  wanted: readonly Wanted[],
  reserved: readonly InstancePortRequest[],
): Promise<Attempt<Wanted>[]> {
  const attempts = wanted.map((spec): Attempt<Wanted> => ({ spec, port: spec.port }));
  const servers: Server[] = [];
  // Fixed ports are tried first, so that none of them is assigned to a process that asked for any free port.
  for (const attempt of attempts.toSorted((one, other) => other.port - one.port)) {
    for await (const port of attempt.port === 0 ? candidates(reserved) : [attempt.port]) {
      const server = createServer().listen({ host, port, exclusive: true });
      attempt.port = port;
      attempt.code = await once(server, 'listening').then(
        () => undefined,
        (error: NodeJS.ErrnoException) => error.code ?? error.message,
      );
      if (attempt.code !== undefined) continue;
      servers.push(server);
      break;
    }
  }
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return attempts;
}

async function* candidates(reserved: readonly InstancePortRequest[]): AsyncGenerator<number> {
  for (let tries = 0; tries < limits.freePortTriesMax; tries++) {
    const port = randomInt(limits.freePortMin, limits.freePortMax + 1);
    const isAssigned = reserved.some((other) => other.port === port);
    if (!isAssigned && (await reservePort(port))) yield port;
  }
}

async function describe(
  { spec, port, code }: Attempt<InstancePortRequest>,
  config?: string,
): Promise<string> {
  const { service } = spec;
  // The ports of PostgreSQL and Redis are stored in their data folder, so changing the config would not
  // change those ports.
  const way = config ? `give ${service} another port in ${config}` : `choose another --data for ${service}`;
  if (code === 'EACCES') return `Port ${port} needs privileges that this user lacks: ${way}.`;
  if (code !== 'EADDRINUSE') return `Port ${port} cannot be listened on (${code}): ${way}.`;
  const owner = await portOwner(port);
  if (owner === undefined) return `Port ${port} is taken by another program. Stop it, or ${way}.`;
  const { pid, name, commandLine } = owner;
  const what = commandLine === undefined ? `pid ${pid}` : `pid ${pid}: ${shorten(commandLine)}`;
  return `Port ${port} is taken by ${name} (${what}). Stop it, or ${way}.`;
}

/** Shortens a command line to one line, since an argument may contain line breaks. */
function shorten(text: string): string {
  const line = sanitizeLine(text, false);
  return line.length > 120 ? `${line.slice(0, 117)}...` : line;
}

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { ignore } from '../../../foundation/std/index.ts';
import { failure } from '../../invocation.ts';
import { limits } from '../../limits.ts';
import { safeLine } from '../../terminal/safe-line.ts';
import { portOwner } from './processes.ts';

export interface WantedPort {
  readonly service: string;
  readonly instance: string;
  /** The port, or 0 for any free one. */
  readonly port: number;
}

/**
 * Checks that every port is free by listening on it, and replaces port 0 with a free one. Ports in use are
 * awaited for `waitMs`, since their owners are about to exit. Throws with a line for each unavailable port.
 */
export async function assignPorts<Wanted extends WantedPort>(
  host: string,
  wanted: readonly Wanted[],
  config?: string,
  waitMs = 0,
): Promise<Wanted[]> {
  const endMs = performance.now() + waitMs;
  for (;;) {
    const tried = await tryAll(host, wanted);
    const failed = tried.filter(({ code }) => code !== undefined);
    if (failed.length === 0) return tried.map(({ spec, port }) => ({ ...spec, port }));
    if (failed.some(({ code }) => code !== 'EADDRINUSE') || performance.now() >= endMs) {
      const lines = await Promise.all(failed.map(({ spec, code }) => describe(spec, code, config)));
      throw failure(lines.join('\n'));
    }
    await setTimeout(limits.portPollMs);
  }
}

/** Listens on a free port and returns it. Skips assigned ports, which are free until a process starts. */
export async function listenOnFreePort(
  server: Server,
  host: string,
  assigned: readonly number[],
): Promise<number> {
  await once(server.listen(0, host), 'listening');
  const { port } = server.address() as AddressInfo;
  if (!assigned.includes(port)) return port;
  server.close();
  // The placeholder keeps the port from being offered again. If it cannot listen, the port is taken anyway.
  const placeholder = createServer().on('error', ignore).listen(port, host);
  return listenOnFreePort(server, host, assigned).finally(() => placeholder.close());
}

interface Attempt<Wanted> {
  readonly spec: Wanted;
  /** The port that was listened on. */
  port: number;
  /** The error code, if listening failed. */
  code?: string;
}

/** Holds every port until the last is tried, so that no process gets a free port that another needs. */
async function tryAll<Wanted extends WantedPort>(
  host: string,
  wanted: readonly Wanted[],
): Promise<Attempt<Wanted>[]> {
  const attempts = wanted.map((spec): Attempt<Wanted> => ({ spec, port: spec.port }));
  const servers: Server[] = [];
  // Fixed ports are tried first, so that they are not handed out as free ones.
  for (const attempt of attempts.toSorted((one, other) => other.port - one.port)) {
    const server = createServer().listen({ host, port: attempt.port, exclusive: true });
    try {
      await once(server, 'listening');
      servers.push(server);
      attempt.port = (server.address() as AddressInfo).port;
    } catch (error) {
      attempt.code = (error as NodeJS.ErrnoException).code ?? (error as Error).message;
    }
  }
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return attempts;
}

async function describe({ service, port }: WantedPort, code?: string, config?: string): Promise<string> {
  // The ports of the engines are in their data, not in a config.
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
  const line = safeLine(text, false);
  return line.length > 120 ? `${line.slice(0, 117)}...` : line;
}

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { type MeasuredProcess, toMeasuredProcess } from './child.ts';

/** Checks that a system program is installed, and otherwise names the package that provides it. */
export function requireProgram(name: string, debianPackage: string): void {
  const found = spawnSync('sh', ['-c', `command -v ${name}`]).status === 0;
  if (!found) throw new Error(`This bench needs ${name}: apt-get install ${debianPackage}`);
}

export interface WrkResult {
  readonly perS: number;
  readonly requests: number;
  readonly errors: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export interface WrkOptions {
  readonly connections: number;
  readonly seconds: number;
  /** A Lua script that generates the requests. Without one, wrk sends GET to the URL. */
  readonly script?: string;
  /** Request headers, such as `Accept: text/plain`. */
  readonly headers?: readonly string[];
}

/** Load from wrk: one thread, keep-alive connections, closed loop. */
export function wrk(url: string, options: WrkOptions): WrkResult {
  return wrkResult(execFileSync('wrk', wrkWords(url, options), { encoding: 'utf8' }));
}

export async function wrkAsync(url: string, options: WrkOptions): Promise<WrkResult> {
  return wrkResult(await text(spawn('wrk', wrkWords(url, options)).stdout));
}

/**
 * Loads several servers one at a time, in turns far shorter than wrk's minimum run of one second, because a
 * shared machine's speed varies more from second to second than the servers differ. `seconds` is the total
 * load time of each server. No latencies are returned: they would include the other servers' turns.
 */
export async function runWrkInterleaved(
  urls: readonly string[],
  { turnMs, ...options }: WrkOptions & { readonly turnMs: number },
): Promise<Pick<WrkResult, 'perS' | 'requests' | 'errors'>[]> {
  const secondsMax = 2 * urls.length * options.seconds;
  const loads = urls.map((url) => {
    const child = spawn('wrk', wrkWords(url, { ...options, seconds: secondsMax }));
    child.kill('SIGSTOP');
    return { child, output: text(child.stdout), loadedMs: 0 };
  });
  for (let passedMs = 0; passedMs < options.seconds * 1_000; passedMs += turnMs) {
    for (const load of loads) {
      const sinceMs = performance.now();
      load.child.kill('SIGCONT');
      await setTimeout(turnMs);
      load.child.kill('SIGSTOP');
      load.loadedMs += performance.now() - sinceMs;
    }
  }
  return Promise.all(
    loads.map(async ({ child, output, loadedMs }) => {
      child.kill('SIGINT');
      child.kill('SIGCONT');
      const { requests, errors } = wrkResult(await output);
      return { requests, errors, perS: (1_000 * requests) / loadedMs };
    }),
  );
}

function wrkWords(url: string, { connections, seconds, script, headers = [] }: WrkOptions): string[] {
  const args = ['-t1', `-c${connections}`, `-d${seconds}s`, '--latency', '--timeout', '20s'];
  for (const header of headers) args.push('-H', header);
  return script === undefined ? [...args, url] : [...args, '-s', script, url];
}

function wrkResult(output: string): WrkResult {
  const requests = Number(/(\d+) requests in/.exec(output)?.[1] ?? 0);
  const errors =
    Number(/Non-2xx or 3xx responses: (\d+)/.exec(output)?.[1] ?? 0) +
    [...output.matchAll(/(?:connect|read|write|timeout) (\d+)/g)].reduce(
      (sum, each) => sum + Number(each[1]),
      0,
    );
  const perS = Number(/Requests\/sec:\s+([\d.]+)/.exec(output)?.[1] ?? 0);
  return { perS, requests, errors, p50Ms: latencyMs(output, 50), p99Ms: latencyMs(output, 99) };
}

const msOf: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1_000, m: 60_000 };

/** Parses a latency percentile from a line of wrk's output, such as `99% 1.23ms`. */
function latencyMs(output: string, percent: number): number {
  const [, number, unit] =
    new RegExp(`^\\s+${percent}%\\s+([\\d.]+)(us|ms|s|m)\\s*$`, 'm').exec(output) ?? [];
  return Number(number) * (msOf[unit ?? ''] ?? Number.NaN);
}

/** Starts an nginx with one worker that returns the same JSON for every request. */
export function startNginx(port: number, body: string): Promise<MeasuredProcess> {
  return startNginxWithConfig(port, `location / { default_type application/json; return 200 '${body}'; }`);
}

/** `server` and `http` add lines to these blocks of its configuration, and `listen` adds parameters. */
export async function startNginxWithConfig(
  port: number,
  server: string,
  http = '',
  listen = '',
): Promise<MeasuredProcess> {
  const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-bench-nginx-'));
  const config = path.join(folder, 'nginx.conf');
  writeFileSync(
    config,
    `worker_processes 1; daemon off; master_process off; pid ${folder}/pid; error_log ${folder}/error.log;
events { worker_connections 4096; }
http {
  access_log off; keepalive_requests 1000000000; client_body_temp_path ${folder};
  proxy_temp_path ${folder}; fastcgi_temp_path ${folder}; uwsgi_temp_path ${folder}; scgi_temp_path ${folder};
  ${http}
  server {
    listen 127.0.0.1:${port} backlog=4096 ${listen};
    ${server}
  }
}`,
  );
  return startMeasuredProgram(port, 'nginx', ['-p', folder, '-c', config], folder);
}

/** Starts a program and waits until it listens on the port. `folder` is removed when it stops. */
export async function startMeasuredProgram(
  port: number,
  program: string,
  args: readonly string[],
  folder: string,
): Promise<MeasuredProcess> {
  const child = spawn(program, args, { stdio: 'ignore' });
  child.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  await answering(port);
  return toMeasuredProcess(child, port);
}

async function answering(port: number): Promise<void> {
  for (let tries = 0; tries < 100; tries++) {
    const socket = connect(port, '127.0.0.1');
    // `once` rejects on `error`, which means that the port is not open yet.
    const open = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    socket.destroy();
    if (open) return;
    await setTimeout(50);
  }
  throw new Error(`Nothing answers on port ${port}.`);
}

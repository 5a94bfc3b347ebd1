// Runs a service that a config lists as `{ command: '...' }`: starts the program, checks its health, and
// keeps it registered while it is healthy. This process leads the program's process group, and ends with it.

import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { announcedHost, parseEnvironment, reachableHostOf } from '../../application/service/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import type { InstanceState } from '../../network/calls/index.ts';
import { type Announcement, createRegistryClient, newIncarnation } from '../../network/registry/index.ts';
import { checkHealth } from './health.ts';
import { limits } from './limits.ts';

const {
  HOLDFAST_COMMAND: command = '',
  HOLDFAST_SERVICE: service = '',
  HOLDFAST_HEALTH: path,
} = process.env;
const env = parseEnvironment(process.env);
const { port = 0, registries, clusterKey: key, weight, zone } = env;
const host = nodeHost({ faultsAllowed: false });
const incarnation = newIncarnation(host);
const place = { host: announcedHost(env), port, weight, zone };
const instance = { id: env.instance ?? service, incarnation, ...place, metadata: { external: 'true' } };

let state: InstanceState = 'starting';
let announcement: Announcement | undefined;
let listed = registries.length === 0 ? undefined : false;
const registry =
  listed === undefined
    ? undefined
    : createRegistryClient({
        host,
        registries,
        key,
        observe({ type }) {
          if (type !== 'registered') return;
          listed = true;
          setState(state);
        },
      });

const isWindows = process.platform === 'win32';
const args = process.argv.slice(2);
// The trap keeps the shell alive after SIGTERM until the program has finished its requests.
const script = `trap exit TERM; ${command.trim()}${args.length === 0 ? '' : ' "$@"'}`;
const program = isWindows
  ? spawn([command, ...args.map((each) => `"${each}"`)].join(' '), { stdio: 'inherit', shell: true })
  : spawn('/bin/sh', ['-c', script, service, ...args], { stdio: 'inherit' });
program.on('exit', (code, signal) => {
  process.exit(state === 'draining' ? 0 : (code ?? 128 + constants.signals[signal ?? 'SIGKILL']));
});
for (const event of ['SIGTERM', 'SIGINT', 'SIGHUP', 'disconnect']) process.on(event, () => void drain());
await monitor();

async function monitor(): Promise<void> {
  let failures = 0;
  let hintAtMs = performance.now() + limits.hintAfterMs;
  for (;;) {
    const failure = await checkHealth(reachableHostOf(env.host), port, path);
    if (state === 'draining') return;
    failures = failure === undefined ? 0 : failures + 1;
    if (failure === undefined && state !== 'ready') {
      announcement ??= registry?.announce({ ...instance, state: 'ready' }, service);
      setState('ready');
    } else if (state === 'ready' ? failures >= limits.failuresMax : performance.now() > hintAtMs) {
      const expected = `GET ${path ?? '/'} on ${env.host}, at the port in PORT (${port})`;
      process.stderr.write(`The health check fails (${failure}). The program must serve ${expected}.\n`);
      setState('starting');
    }
    if (state === 'ready' || performance.now() > hintAtMs) hintAtMs = Number.POSITIVE_INFINITY;
    await setTimeout(
      announcement === undefined && state !== 'ready' ? limits.startingPeriodMs : limits.checkPeriodMs,
    );
  }
}

function setState(next: InstanceState): void {
  if (next !== state) announcement?.setState(next);
  state = next;
  const drainWaitMaxMs = state === 'draining' ? env.drainTimeoutMs : undefined;
  const report = { type: 'state', state, port, incarnation, listed, drainWaitMaxMs };
  if (process.connected) process.send?.(report, () => {});
}

async function drain(): Promise<void> {
  if (state === 'draining') return;
  setState('draining');
  const delay = setTimeout(env.drainDelayMs ?? 0);
  if (announcement !== undefined) {
    await new Promise((resolve) => announcement?.withdraw(resolve));
    await setTimeout(limits.drainNoticeMs);
  }
  await delay;
  if (isWindows) spawn('taskkill', ['/pid', String(program.pid), '/t', '/f']);
  else process.kill(-process.pid, 'SIGTERM');
}

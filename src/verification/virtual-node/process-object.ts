import childProcess from 'node:child_process';
import dgram from 'node:dgram';
import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import os from 'node:os';
import { resolve } from 'node:path';
import perfHooks from 'node:perf_hooks';
import { parseEnv } from 'node:util';
import { simulatedDnsMethods } from './dns.ts';
import { sandboxEscapeAdviceByResource, throwSimulationEscape } from './escapes.ts';
import type { AnyFunction, MonkeyPatchSet } from './patch.ts';
import { currentVirtualThread, runInVirtualThread, type VirtualThread } from './process.ts';

const ipv4 = { family: 'IPv4', netmask: '255.0.0.0', mac: '00:00:00:00:00:00' } as const;

/**
 * Includes a non-loopback interface, because Nodemailer, for example, resolves no host names on a machine
 * that has only loopback.
 */
const networkInterfaces = {
  lo: [{ ...ipv4, address: '127.0.0.1', cidr: '127.0.0.1/8', internal: true }],
  eth0: [{ ...ipv4, address: '10.0.0.2', cidr: '10.0.0.2/8', internal: false }],
};

/**
 * Thrown to unwind the stack of code that called `process.exit`. It is never reported, because its thread has
 * ended.
 */
class Exited extends Error {}

/**
 * Gives each simulated process its own environment variables, `process.exit`, IPC channel to its parent, and
 * handling of uncaught errors.
 */
export function patchProcess(patches: MonkeyPatchSet): void {
  const own = (name: string, read: (thread: VirtualThread) => unknown): void => {
    let real: unknown = Reflect.get(process, name);
    const get = (): unknown => {
      const thread = currentVirtualThread();
      return (thread && read(thread)) ?? real;
    };
    // Restore the real value on undo, because the program may have assigned this property in the meantime.
    patches.onUndo(() => Reflect.set(process, name, real));
    const set = (value: unknown): void => {
      const thread = currentVirtualThread();
      if (thread === undefined) real = value;
      else if (name === 'env') Object.assign(thread.env, value);
    };
    patches.define(process, name, { get, set });
  };
  const { argv } = process;
  own('env', (thread) => thread.env);
  own('argv', (thread) => [...argv.slice(0, 2), ...(thread.process.options.args ?? [])]);
  own('pid', () => 1);
  own('connected', (thread) => thread.process.options.onMessage && true);
  own('send', (thread) => thread.process.options.onMessage);
  patches.replace(process, 'loadEnvFile', () => (path = '.env') => {
    for (const [name, value] of Object.entries(parseEnv(readFileSync(path, 'utf8'))))
      process.env[name] ??= value;
  });
  patches.replace(os, 'hostname', (simulated) => () => simulated.name);
  patches.replace(process, 'exit', () => (code) => {
    const thread = currentVirtualThread() as VirtualThread;
    const { events } = thread;
    thread.events = undefined;
    events?.emit('exit', Number(code ?? 0));
    thread.exit(Number(code ?? 0));
    throw new Exited();
  });
  for (const name of ['on', 'once', 'addListener']) {
    patches.replace(process, name, (simulated) => (event, listener) => {
      if (event === 'SIGTERM') simulated.onTerminate.add(listener);
      return process;
    });
  }
  patches.replace(process, 'emit', (simulated, emit) => (event, ...args) => {
    if (event !== 'uncaughtException' && event !== 'unhandledRejection')
      return emit.call(process, event, ...args);
    simulated.uncaught(
      args[0],
      currentVirtualThread() ?? simulated,
      event === 'unhandledRejection' ? args[1] : undefined,
    );
    return true;
  });
  // Run these outside the simulation, because a test runner may forward their output using its own timers and
  // sockets.
  const outside = (_: unknown, original: AnyFunction): AnyFunction =>
    function (...args) {
      return runInVirtualThread(undefined, () => original.apply(this, args));
    };
  for (const name of ['log', 'info', 'debug', 'warn', 'error', 'dir', 'table'])
    patches.replace(console, name, outside);
  patches.replace(process, 'emitWarning', outside);
  for (const stream of [process.stdout, process.stderr]) patches.replace(stream, 'write', outside);
  patchEventLoopReadings(patches);
  refuseAccess(patches);
}

/** Computation takes no virtual time, so the event loop is always idle, and no server sheds load. */
function patchEventLoopReadings(patches: MonkeyPatchSet): void {
  // These observers are disabled, because they would measure the real process and keep the simulated one in
  // memory.
  patches.replace(perfHooks.PerformanceObserver.prototype, 'observe', () => () => {});
  patches.replace(perfHooks, 'monitorEventLoopDelay', () => () => {
    // The mean of an empty histogram is NaN, which @fastify/under-pressure takes for a blocked loop.
    const delays = perfHooks.createHistogram({ highest: 2, figures: 1 });
    delays.record(1);
    return Object.assign(delays, { enable: () => true, disable: () => true, reset() {} });
  });

  for (const target of [perfHooks, performance]) {
    patches.replace(target, 'eventLoopUtilization', (simulated) => () => {
      return { idle: simulated.uptimeMs(), active: 0, utilization: 0 };
    });
  }
}

/**
 * Gives a program its own working directory and warnings, and process statistics that are the same in every
 * run.
 */
export function patchProcessCwdAndStats(patches: MonkeyPatchSet): void {
  patches.replace(
    process,
    'cwd',
    ({ options }, cwd) =>
      () =>
        options.machine?.workingFolder ?? options.workingFolder ?? cwd(),
  );
  patches.replace(process, 'emitWarning', ({ options }, emit) =>
    options.machine ? (warning) => options.onOutput?.(String(warning)) : emit,
  );
  patches.replace(process, 'chdir', ({ options: { machine } }, chdir) => (folder) => {
    if (machine === undefined) chdir(folder);
    else machine.workingFolder = resolve(folder);
  });

  const bytes = 64 * 1024 * 1024;
  const readings = [
    [
      process,
      'memoryUsage',
      { rss: bytes, heapTotal: bytes, heapUsed: bytes / 2, external: 0, arrayBuffers: 0 },
    ],
    [process, 'cpuUsage', { user: 0, system: 0 }],
    [os, 'freemem', os.totalmem() / 2],
    [os, 'loadavg', [0, 0, 0]],
    [os, 'networkInterfaces', networkInterfaces],
  ] as const;
  for (const [target, name, value] of readings) {
    patches.replace(target, name, ({ options }, read) =>
      options.machine ? () => structuredClone(value) : read,
    );
  }
}

/** Blocks calls that would leave the simulation. An async hook detects them too, but cannot prevent them. */
function refuseAccess(patches: MonkeyPatchSet): void {
  const queries = Object.getOwnPropertyNames(dns.Resolver.prototype).filter(
    (name) => name.startsWith('re') && !simulatedDnsMethods.includes(name),
  );
  const refused = [
    [childProcess.ChildProcess.prototype, ['spawn'], sandboxEscapeAdviceByResource.PROCESSWRAP],
    [childProcess, ['spawnSync', 'execSync', 'execFileSync'], sandboxEscapeAdviceByResource.PROCESSWRAP],
    [dgram.Socket.prototype, ['bind', 'connect', 'send'], sandboxEscapeAdviceByResource.UDPWRAP],
    ...[dns, dns.promises].flatMap((each) => [
      [each, ['lookupService', ...queries], sandboxEscapeAdviceByResource.QUERYWRAP] as const,
      [each.Resolver.prototype, queries, sandboxEscapeAdviceByResource.QUERYWRAP] as const,
    ]),
  ] as const;
  for (const [target, names, [what, instead] = ['', '']] of refused) {
    for (const name of names)
      patches.replace(target, name, (simulated) => () => throwSimulationEscape(simulated, what, instead));
  }
}

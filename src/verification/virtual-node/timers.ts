import { getEventListeners } from 'node:events';
import { clearImmediate, clearTimeout, setTimeout } from 'node:timers';
import { limits } from './limits.ts';
import type { AnyFunction, MonkeyPatchSet } from './patch.ts';
import { captureAsyncContext, type VirtualThread } from './process.ts';
import type { VirtualTimeout } from './universe.ts';

// Timers are intercepted as Node creates them, not by replacing `setTimeout`. This also covers Node's
// internal timers, such as those of sockets and of `AbortSignal.timeout`, and timers set by code that kept a
// reference to the original function.

const arm = Symbol('arm');

interface NodeTimeout extends NodeJS.Timeout {
  /** The timer's callback. Node unsets it when the timer is cleared. */
  _onTimeout: AnyFunction;
  _timerArgs: unknown[] | undefined;
  _idleTimeout: number;
  _idleStart: number | null;
  _repeat: number | null;
  [arm]?: (() => void) | undefined;
}

interface NodeImmediate extends NodeJS.Immediate {
  _argv: unknown[] | undefined;
}

/** The real timer stays scheduled with this delay, so that `clearTimeout` and `unref` work as usual. */
const neverMs = 2 ** 31 - 1;

const sample = setTimeout(() => {}, neverMs);
clearTimeout(sample);
const { refresh } = sample;

export function patchTimers(patches: MonkeyPatchSet): void {
  // Node keeps a signal from `AbortSignal.timeout` or `AbortSignal.any` in memory until it aborts, and with
  // it its listeners and their simulated process.
  for (const name of ['timeout', 'any']) {
    patches.replace(AbortSignal, name, (process, make) => (argument) => {
      const signal: AbortSignal = make.call(AbortSignal, argument);
      process.universe.cleanUps.push(() => {
        for (const listener of getEventListeners(signal, 'abort'))
          signal.removeEventListener('abort', listener as never);
      });
      return signal;
    });
  }
  patches.define(Object.getPrototypeOf(sample), 'refresh', {
    writable: true,
    value(this: NodeTimeout) {
      if (this[arm] === undefined) return refresh.call(this);
      this[arm]();
      return this;
    },
  });
}

export function virtualizeTimeout(resource: object, thread: VirtualThread): void {
  const timeout = resource as NodeTimeout;
  const { process } = thread;
  const { name } = timeout._onTimeout;

  // Leave this timer alone: it expires the Date header that node:http caches for the whole program.
  if (name === 'resetCache') return;

  const delayMs = timeout._idleTimeout;
  timeout._idleTimeout = neverMs;
  // A timer that Node reuses is already scheduled.
  if (timeout._idleStart !== null) refresh.call(timeout);
  process.universe.cleanUps.push(() => {
    timeout[arm] = undefined;
    clearTimeout(timeout);
  });

  // Leave this timer alone: node:http uses it to measure the age of incomplete requests in real time.
  if (name === 'bound checkConnections') return;

  const inContext = captureAsyncContext();
  let armings = 0;
  let isArmed = false;
  const isPending = (): boolean => isArmed && timeout[arm] === own && Boolean(timeout._onTimeout);
  const fire = (arming: number, isForced = false): void => {
    if (arming !== armings || !isPending()) return;

    const postponementMs = isForced ? 0 : virtual.postponementMs();
    if (postponementMs > 0) return void process.after(postponementMs, () => fire(arming), thread);

    isArmed = false;
    if (timeout._repeat !== null) own();
    inContext(() => timeout._onTimeout(...(timeout._timerArgs ?? [])));
  };
  const own = (): void => {
    const arming = ++armings;
    isArmed = true;
    process.after(delayMs, () => fire(arming), thread);
  };

  timeout[arm] = own;
  own();
  const virtual: VirtualTimeout = {
    process,
    delayMs,
    isRepeating: timeout._repeat !== null,
    dueMs: process.wallMs() + delayMs,
    // A copy would keep the callback and all that it refers to alive after the timeout is cleared.
    get callback() {
      return timeout._onTimeout;
    },
    postponementMs: () => 0,
    isPending,
    expire: () => process.after(0, () => fire(armings, true), thread),
  };
  process.universe.onTimeout?.(virtual);
}

export function virtualizeImmediate(resource: object, thread: VirtualThread): void {
  const immediate = resource as NodeImmediate;
  const { process } = thread;
  const { scheduler } = process.universe;
  const callback: AnyFunction = immediate._onImmediate as AnyFunction;
  const inContext = captureAsyncContext();
  const run = (): void => inContext(() => callback.apply(immediate, immediate._argv ?? []));
  let hasFired = false;
  // The real event loop calls this only if native code called `setImmediate` during a turn of the real event
  // loop.
  const fire = (): void => {
    if (hasFired || !immediate._onImmediate) return;
    hasFired = true;
    if (++scheduler.immediateCount > limits.immediatesMax) process.after(1, run, thread);
    else process.wake(run, thread);
  };
  immediate._onImmediate = fire;
  scheduler.immediately(() => {
    fire();
    clearImmediate(immediate);
  });
}

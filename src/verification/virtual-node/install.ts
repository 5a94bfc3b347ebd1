import { createHook, type HookCallbacks } from 'node:async_hooks';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { syncBuiltinESMExports } from 'node:module';
import { patchClocks } from './clock.ts';
import { SimulationEscapeError, sandboxEscapeAdviceByResource } from './escapes.ts';
import { patchDirectoryListings } from './files/listings.ts';
import { patchFsWithOverlay } from './files/program-files.ts';
import { patchHttpClients } from './http-clients.ts';
import { patchCryptoKeys } from './keys.ts';
import { limits } from './limits.ts';
import { requirePrivateNodeApis } from './node-apis.ts';
import { MonkeyPatchSet } from './patch.ts';
import { currentVirtualProcess, currentVirtualThread, runInVirtualThread } from './process.ts';
import { patchProcess, patchProcessCwdAndStats } from './process-object.ts';
import { patchRandom } from './random.ts';
import { patchSockets } from './sockets.ts';
import {
  patchFsAsReadOnly,
  patchWebAssembly,
  virtualizeCryptoJob,
  virtualizeZlibStream,
} from './thread-pool.ts';
import { patchWorkers } from './threads.ts';
import { patchTimers, virtualizeImmediate, virtualizeTimeout } from './timers.ts';

const patches = new MonkeyPatchSet();
let users = 0;

/**
 * Virtualizes Node for simulated processes until the result is disposed of. Other code is not affected.
 * `extend` adds patches of the caller's own.
 */
export function virtualizeNode(extend?: (patches: MonkeyPatchSet) => void): Disposable {
  if (users === 0) install(extend);
  users += 1;

  return {
    [Symbol.dispose]() {
      if (--users > 0) return;
      patches.undo();
      syncBuiltinESMExports();
    },
  };
}

function install(extend: ((patches: MonkeyPatchSet) => void) | undefined): void {
  requirePrivateNodeApis();

  const all = [
    patchClocks,
    patchTimers,
    patchRandom,
    patchCryptoKeys,
    patchFsAsReadOnly,
    patchProcess,
    patchSockets,
    patchProcessCwdAndStats,
    patchFsWithOverlay,
    patchDirectoryListings,
    patchHttpClients,
    patchWorkers,
    patchWebAssembly,
    watchResources,
    watchImports,
  ];
  try {
    for (const patch of all) patch(patches);
    extend?.(patches);
  } catch (error) {
    patches.undo();
    throw error;
  }
  syncBuiltinESMExports();
}

let importCount = 0;

/** Virtualizes or rejects each asynchronous resource that simulated code creates. */
function watchResources(patches: MonkeyPatchSet): void {
  const init = (_id: number, type: string, _trigger: number, resource: object): void => {
    const thread = currentVirtualThread();
    if (thread === undefined) return;
    const { process } = thread;
    const { scheduler } = process.universe;
    if (type === 'TickObject' || type === 'Immediate') process.findSite();

    if (type === 'TickObject') scheduler.hasTicks = true;
    else if (type === 'Timeout') virtualizeTimeout(resource, thread);
    else if (type === 'Immediate' && !process.universe.isOver) virtualizeImmediate(resource, thread);
    // `setImmediate` callbacks are dropped once the simulation has closed, because a chain of them would
    // outlive the simulation and reach the real network.
    else if (type === 'Immediate' && process.universe.isClosed)
      Object.assign(resource, { _onImmediate() {} });
    else if (type === 'ZLIB') virtualizeZlibStream(resource, process);
    else if (type === 'MESSAGEPORT')
      process.universe.cleanUps.push(() => (resource as MessagePort).close());
    else if (type === 'HTTP2SESSION') process.usesHttp2 = true;
    else if (type.endsWith('REQUEST') && 'run' in resource) virtualizeCryptoJob(resource, process);
    else if (
      sandboxEscapeAdviceByResource[type] !== undefined &&
      process.isAlive &&
      !(importCount > 0 && type.startsWith('FS'))
    ) {
      scheduler.fail(new SimulationEscapeError(...sandboxEscapeAdviceByResource[type]));
    }
  };
  const hook = createHook({ init, trackPromises: false } as HookCallbacks).enable();
  patches.onUndo(() => hook.disable());
}

/** Loading a module takes no virtual time. */
function watchImports(patches: MonkeyPatchSet): void {
  const pending = new WeakMap<object, () => void>();
  const onStart = (message: unknown): void => {
    const scheduler = currentVirtualProcess()?.universe.scheduler;
    if (scheduler === undefined) return;
    importCount += 1;
    const { promise, resolve } = Promise.withResolvers<void>();
    // The wait for an import has a real-time limit, because a module that awaits a virtual timer at its top
    // level would never finish loading.
    const timer = runInVirtualThread(undefined, () => setTimeout(resolve, limits.importRealMsMax));
    pending.set(message as object, resolve);
    scheduler.hold(
      promise.then(() => {
        importCount -= 1;
        clearTimeout(timer);
      }),
    );
  };
  const onEnd = (message: unknown): void => pending.get(message as object)?.();
  for (const [name, listener] of [
    ['start', onStart],
    ['asyncEnd', onEnd],
  ] as const) {
    subscribe(`tracing:module.import:${name}`, listener);
    patches.onUndo(() => unsubscribe(`tracing:module.import:${name}`, listener));
  }
}

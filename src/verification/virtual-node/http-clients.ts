import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import http from 'node:http';
import { createRequire } from 'node:module';
import { Agent, type Dispatcher, getGlobalDispatcher, setGlobalDispatcher } from 'undici';
import { must } from '../../foundation/std/index.ts';
import type { MonkeyPatchSet } from './patch.ts';
import { currentVirtualProcess, type VirtualProcess } from './process.ts';
import { assertSimulatedAddress } from './sockets.ts';

interface Own {
  readonly id: number;
  agent: Dispatcher;
}

const owns = new WeakMap<VirtualProcess, Own>();
let count = 0;

function ownOf(process: VirtualProcess): Own {
  if (!owns.has(process)) owns.set(process, { id: ++count, agent: new Agent() });
  return owns.get(process) as Own;
}

/**
 * If the module is a copy of undici, returns a version of it that uses the calling simulated process's own
 * global dispatcher.
 */
export function withPerProcessUndiciDispatcher(
  module: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  if (typeof module.setGlobalDispatcher !== 'function') return module;
  const own = (): Own => ownOf(must(currentVirtualProcess(), 'a simulated process'));
  const functions = {
    getGlobalDispatcher: (): Dispatcher => own().agent,
    setGlobalDispatcher(agent: Dispatcher): void {
      own().agent = agent;
    },
  };
  return { ...module, ...functions, default: { ...(module.default as object), ...functions } };
}

/**
 * Gives each simulated process its own HTTP connection pools and timers, which clients would otherwise share
 * globally.
 */
export function patchHttpClients(patches: MonkeyPatchSet): void {
  patches.replace(
    http.Agent.prototype,
    'getName',
    (process, getName) =>
      function (options) {
        return `${getName.call(this, options)}:process ${ownOf(process).id}`;
      },
  );

  // The built-in `fetch` and `WebSocket` use undici's global dispatcher too.
  const real = getGlobalDispatcher();
  const dispatch: Dispatcher['dispatch'] = (options, handler) => {
    const process = currentVirtualProcess();
    return (process === undefined ? real : ownOf(process).agent).dispatch(options, handler);
  };
  const get = (target: Dispatcher, name: string | symbol): unknown =>
    name === 'dispatch' ? dispatch : Reflect.get(target, name);
  setGlobalDispatcher(new Proxy(real, { get }));
  patches.onUndo(() => setGlobalDispatcher(real));
  // Check the address now, because the connection is opened later, when the call site is no longer on the
  // stack.
  patches.replace(globalThis, 'fetch', (process, fetch) => async (input, init) => {
    const url = URL.parse(input instanceof Request ? input.url : String(input));
    if (url?.protocol.startsWith('http') && init?.dispatcher === undefined)
      assertSimulatedAddress(process, hostAndPortOfUrl(url));
    return fetch(input, init);
  });

  // undici drives all its timeouts from one shared timer, so they are replaced by ordinary timers.
  const timers = createRequire(import.meta.url)('undici/lib/util/timers.js');
  patches.replace(timers, 'setFastTimeout', () => setTimeout);
  patches.replace(timers, 'clearFastTimeout', () => clearTimeout);

  const onRequest = (message: unknown): void => {
    const { response } = message as { response: http.ServerResponse };
    const process = currentVirtualProcess();
    // Omit the Date header, because node:http caches it across all simulated processes.
    if (process !== undefined) response.sendDate = false;
    // Disable keep-alive, so that a client's next request may go to another instance, as it would behind a
    // proxy.
    if (process?.options.machine !== undefined) response.shouldKeepAlive = false;
  };
  subscribe('http.server.request.start', onRequest);
  patches.onUndo(() => unsubscribe('http.server.request.start', onRequest));
}

export function hostAndPortOfUrl({ hostname, port, protocol }: URL): { host: string; port: number } {
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || (protocol === 'https:' ? 443 : 80)),
  };
}

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import http from 'node:http';
import { createRequire } from 'node:module';
import { Agent, type Dispatcher, getGlobalDispatcher, setGlobalDispatcher } from 'undici';
import type { Patches } from './patch.ts';
import { currentProcess, type VirtualProcess } from './process.ts';
import { requireKnown } from './sockets.ts';

/** Keeps the connection pools and timers that HTTP clients share program-wide apart for each process. */
export function patchHttpClients(patches: Patches): void {
  const agents = new WeakMap<VirtualProcess, { readonly id: number; readonly agent: Agent }>();
  let count = 0;
  const ownOf = (process: VirtualProcess): { readonly id: number; readonly agent: Agent } => {
    if (!agents.has(process)) agents.set(process, { id: ++count, agent: new Agent() });
    return agents.get(process) as never;
  };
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
    const process = currentProcess();
    return (process === undefined ? real : ownOf(process).agent).dispatch(options, handler);
  };
  const get = (target: Dispatcher, name: string | symbol): unknown =>
    name === 'dispatch' ? dispatch : Reflect.get(target, name);
  setGlobalDispatcher(new Proxy(real, { get }));
  patches.onUndo(() => setGlobalDispatcher(real));
  // The connection is opened later, when the caller's line is no longer on the stack.
  patches.replace(globalThis, 'fetch', (process, fetch) => async (input, init) => {
    const url = URL.parse(input instanceof Request ? input.url : String(input));
    if (url?.protocol.startsWith('http') && init?.dispatcher === undefined)
      requireKnown(process, addressOf(url));
    return fetch(input, init);
  });

  // undici drives all its timeouts from one timer.
  const timers = createRequire(import.meta.url)('undici/lib/util/timers.js');
  patches.replace(timers, 'setFastTimeout', () => setTimeout);
  patches.replace(timers, 'clearFastTimeout', () => clearTimeout);

  // node:http caches the Date header for the whole program.
  const omitDate = (message: unknown): void => {
    if (currentProcess() !== undefined)
      (message as { response: http.ServerResponse }).response.sendDate = false;
  };
  subscribe('http.server.request.start', omitDate);
  patches.onUndo(() => unsubscribe('http.server.request.start', omitDate));
}

export function addressOf({ hostname, port, protocol }: URL): { host: string; port: number } {
  return {
    host: hostname.replace(/^\[|\]$/g, ''),
    port: Number(port || (protocol === 'https:' ? 443 : 80)),
  };
}

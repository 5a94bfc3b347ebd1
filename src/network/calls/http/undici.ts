import { createRequire } from 'node:module';
import type * as Undici from 'undici';

// undici's entry point loads fetch, WebSocket, caches and mocks: a third of a service's start-up.
// Its version is pinned, so the parts that calls need are loaded directly, when they are first used.
const require = createRequire(import.meta.url);

export const Dispatcher: typeof Undici.Dispatcher = require('undici/lib/dispatcher/dispatcher.js');

export const loadUndiciPoolClass = (): typeof Undici.Pool => require('undici/lib/dispatcher/pool.js');

/** Adds `request`, `stream` and `pipeline` to every `Dispatcher`. */
export const loadDispatcherMethods = (): void =>
  void Object.assign(Dispatcher.prototype, require('undici/lib/api/index.js'));

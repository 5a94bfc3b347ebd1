// The state of a request on node:http is stored on its response, which is cheapest.

import type { ServerResponse } from 'node:http';
import type { ServedRequest } from './served-request.ts';

const served = Symbol('served');
const started = Symbol('started');
const handling = Symbol('handling');

type ServedResponse = ServerResponse & {
  [served]?: ServedRequest;
  [started]?: true;
  [handling]?: Promise<unknown>;
};

export function attachServedRequest(response: ServedResponse, request: ServedRequest): void {
  response[served] = request;
}

export function servedRequestOf(response: ServedResponse): ServedRequest | undefined {
  return response[served];
}

export function recordResponseSent(response: ServedResponse, atMs: number): void {
  const request = response[served];
  if (request !== undefined) request.sentAtMs ??= atMs;
}

export function recordHandlerStart(response: ServedResponse): void {
  response[started] = true;
}

/** Whether the request has passed the hooks that run before its handler. */
export function hasHandlerStarted(response: ServedResponse): boolean {
  return response[started] === true;
}

/** Records the handler's promise, in case the caller disconnects before it settles. */
export function recordHandlerPromise(response: ServedResponse, handled: unknown): void {
  if (handled instanceof Promise) response[handling] = handled;
}

export function handlerPromiseOf(response: ServedResponse): Promise<unknown> | undefined {
  return response[handling];
}

import type { ServerResponse } from 'node:http';
import type { CallContext } from '../../../network/calls/index.ts';

/** The state of a request being served. It is stored on the response, which is cheapest. */
export class Served {
  readonly context: CallContext;
  /** Monotonic, on this host's clock. */
  readonly startedAtMs: number;
  /** The template of its path, `/orders/:id`; undefined as long as none is found. */
  route: string | undefined;
  /**
   * When the response was sent, on the clock of `startedAtMs`, or when an event stream began. Undefined until
   * then, and for other streamed responses.
   */
  sentAtMs: number | undefined;

  constructor(context: CallContext, startedAtMs: number) {
    this.context = context;
    this.startedAtMs = startedAtMs;
  }
}

const served = Symbol('served');

export type ServedResponse = ServerResponse & { [served]?: Served };

export function noteServed(response: ServedResponse, request: Served): void {
  response[served] = request;
}

export function noteSent(response: ServedResponse, atMs: number): void {
  const request = response[served];
  if (request !== undefined) request.sentAtMs ??= atMs;
}

export function servedBy(response: ServedResponse): Served | undefined {
  return response[served];
}

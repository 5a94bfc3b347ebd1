import type { ServerResponse } from 'node:http';

/** Sends the headers of a server-sent event stream at once, and asks proxies not to buffer it. */
export function startEventStream(response: ServerResponse): void {
  response.writeHead(200, {
    'content-type': 'text/event-stream; charset=utf-8',
    'cache-control': 'no-store',
    'x-accel-buffering': 'no',
  });
  response.flushHeaders();
}

/** Formats a server-sent event with `data` as JSON. */
export const formatEvent = (name: string, data: unknown): string =>
  `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;

/**
 * Server-sent event streams that all receive the same events. A client that has more than `unreadBytesMax`
 * buffered is disconnected, so that it cannot exhaust memory; browsers reconnect by themselves.
 */
export class EventStreams {
  readonly #open = new Set<ServerResponse>();
  readonly #unreadBytesMax: number;

  constructor(unreadBytesMax: number) {
    this.#unreadBytesMax = unreadBytesMax;
  }

  get size(): number {
    return this.#open.size;
  }

  /** Starts a stream with the events in `initial`. Call `reply.hijack()` first, and pass `reply.raw`. */
  add(response: ServerResponse, initial = ''): void {
    startEventStream(response);
    if (initial !== '') response.write(initial);
    this.#open.add(response);
    response.once('close', () => this.#open.delete(response));
  }

  /** Sends text from `formatEvent` to every stream. */
  send(text: string): void {
    for (const response of this.#open) {
      if (response.writableLength > this.#unreadBytesMax) response.destroy();
      else response.write(text);
    }
  }

  close(): void {
    for (const response of this.#open) response.end();
  }
}

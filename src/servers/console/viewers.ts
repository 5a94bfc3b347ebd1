import type { ServerResponse } from 'node:http';
import { EventStreams, formatEvent, startEventStream } from '../../application/service/index.ts';
import { limits } from './limits.ts';
import type { ConsoleStreamEvents } from './wire.ts';

export const formatServerSentEvent: <Name extends keyof ConsoleStreamEvents>(
  name: Name,
  data: ConsoleStreamEvents[Name],
) => string = formatEvent;

const retry = 'retry: 1000\n\n';

/** The event streams of all connected browser clients. */
export class ConsoleEventStreams {
  readonly #streams = new EventStreams(limits.viewerUnreadBytesMax);

  /**
   * Adds a browser client, and sends it `initial`, the current state. A client over the connection limit gets
   * the event `full`, and retries by itself.
   */
  add(response: ServerResponse, initial: readonly string[]): void {
    if (this.#streams.size < limits.viewersMax) {
      this.#streams.add(response, retry + initial.join(''));
      return;
    }
    startEventStream(response);
    response.end(retry + formatServerSentEvent('full', {}));
  }

  get size(): number {
    return this.#streams.size;
  }

  broadcast<Name extends keyof ConsoleStreamEvents>(name: Name, data: ConsoleStreamEvents[Name]): void {
    if (this.#streams.size > 0) this.#streams.send(formatServerSentEvent(name, data));
  }

  close(): void {
    this.#streams.close();
  }
}

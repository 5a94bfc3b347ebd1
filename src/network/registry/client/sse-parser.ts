import { createParser, type EventSourceParser } from 'eventsource-parser';
import { HoldfastError } from '../../../foundation/std/index.ts';

/** @internal The fields between two blank lines. */
export interface SseBlock {
  /** The last `id:` seen so far, in this block or before; empty when there was none. */
  readonly id: string;
  readonly event: string;
  /** Undefined if the block has no data, such as a comment or an id alone. Such a block is not an event. */
  readonly data: string | undefined;
}

/**
 * Parses server-sent events from chunks of bytes. `retry:` is ignored: the client has its own backoff.
 * @internal
 */
export class SseParser {
  readonly #decoder = new TextDecoder('utf-8');
  readonly #parser: EventSourceParser;
  #blocks: SseBlock[] = [];
  #id = '';
  /** The last character received. A chunk may end anywhere, also between CR and LF. */
  #last = '\n';

  constructor(charsMax: number) {
    this.#parser = createParser({
      maxBufferSize: charsMax,
      onEvent: ({ id = this.#id, event = 'message', data }) => {
        this.#id = id;
        // Removes the empty data line that `push` added.
        this.#blocks.push({ id, event, data: data === '' ? undefined : data.slice(0, -1) });
      },
      onError: ({ type }) => {
        if (type !== 'max-buffer-size-exceeded') return;
        throw new HoldfastError(
          'resource_exhausted',
          `The stream has an event of over ${charsMax} characters.`,
        );
      },
    });
  }

  /** Returns the blocks that this chunk completes. Throws `resource_exhausted` if one exceeds the bound. */
  push(chunk: Uint8Array): readonly SseBlock[] {
    this.#blocks = [];
    const text = this.#decoder.decode(chunk, { stream: true });
    if (text === '') return this.#blocks;
    // The library dispatches only blocks with data, so every blank line gets an empty data line before it.
    const lines = (this.#last + text).replaceAll(/\r\n?/g, '\n');
    this.#last = text.slice(-1);
    this.#parser.feed(lines.replaceAll(/(?<=\n)\n/g, 'data:\n\n').slice(1));
    return this.#blocks;
  }
}

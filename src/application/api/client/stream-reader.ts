import { decodeOutput } from '../../../foundation/schema/index.ts';
import { doublingMs, HoldfastError } from '../../../foundation/std/index.ts';
import type { Binding } from '../contract.ts';
import { type CalledApi, errorFromResponse } from '../errors.ts';
import { streamLimits } from '../limits.ts';
import type { ApiClientResponse } from './call.ts';

const eventPattern = /^(?:event: (\w+)\n)?(?:id: (\S*)\n)?data: (.*)/s;
const heartbeatEvent = ': alive';

/**
 * Reads server-sent events, but only in the form that stream-writer.ts writes. If the operation has a cursor,
 * an interrupted stream is resumed after its last item. Nothing is read before the consumer asks for an item.
 */
export async function* readOperationStream(
  api: CalledApi,
  binding: Binding,
  open: (after: string | undefined) => Promise<ApiClientResponse>,
  pause: (delayMs: number) => Promise<unknown>,
  signal: AbortSignal | undefined,
): AsyncGenerator<unknown, void> {
  const { stream, cursor } = binding.operation;
  let after: string | undefined;
  let failures = 0;

  while (true) {
    let reader: ReadableStreamDefaultReader<string> | undefined;
    const cancel = () => reader?.cancel().catch(() => {});

    try {
      const { fetched } = await open(after);
      reader = fetched?.body?.pipeThrough(new TextDecoderStream()).getReader();
      let rest = '';

      while (true) {
        const timer = setTimeout(cancel, 3 * streamLimits.heartbeatMs);
        const { value } = (await reader?.read().catch(() => undefined)) ?? {};
        clearTimeout(timer);
        if (value === undefined) throw new HoldfastError('unavailable', 'The stream was interrupted.');

        rest += value;
        // Searching all of a large item again for each chunk would take quadratic time.
        if (!value.includes('\n')) continue;
        const events = rest.split('\n\n');
        rest = events.pop() as string;

        for (const event of events) {
          const [, kind, id, data] = eventPattern.exec(event) ?? [];
          if (kind === 'end') return;
          if (kind) throw await errorFromResponse(api, binding, JSON.parse(data as string));

          if (data || event === heartbeatEvent) failures = 0;
          if (!data) continue;

          after = id && decodeURIComponent(id);
          signal?.throwIfAborted();
          yield await decodeOutput(stream, JSON.parse(data));
        }
      }
    } catch (error) {
      signal?.throwIfAborted();

      const mayResume = cursor && (error as HoldfastError).retryable;
      if (!mayResume || failures >= streamLimits.reconnectsMax) throw error;
    } finally {
      cancel();
    }

    await pause(doublingMs(streamLimits.backoffMs, failures));
    failures += 1;
  }
}

import { AssertionFailure } from '../../../foundation/std/index.ts';
import { defaultErrorBody, type ServiceContext, toErrorResponse } from '../../service/index.ts';
import type { Binding } from '../contract.ts';
import { limits, streamLimits } from '../limits.ts';
import { declaredFailureResponse, type ServedBinding, throwIfError, validatedOutput } from './failures.ts';

export const serverSentEventHeaders = {
  'content-type': 'text/event-stream; charset=utf-8',
  'cache-control': 'no-store',
  'x-accel-buffering': 'no',
};

const silence = Symbol('silence');

/**
 * Writes a handler's items as server-sent events. An item is an unnamed event whose id is its cursor. The
 * last event is `end`, or `failure` with an error's body; a stream with neither has broken off. The handler
 * is asked for an item only when the previous one has been taken, and is stopped when `signal` is aborted.
 *
 * Rejects if the handler fails at once, so that the response can have the failure's status.
 */
export async function writeOperationStream(
  binding: ServedBinding,
  iterator: AsyncIterator<unknown>,
  stop: () => void,
  signal: AbortSignal,
  { host: { clock }, log }: ServiceContext,
): Promise<AsyncIterable<string>> {
  signal.addEventListener('abort', stop);

  let next: Promise<IteratorResult<unknown>> | undefined;
  let settled: ((result: Promise<IteratorResult<unknown>> | typeof silence) => void) | undefined;
  let isReady = false;
  signal.addEventListener('abort', () => settled?.(silence));

  // Waits for the next item, or for `waitMs`. Promise.race would leak a handler on the pending item at each
  // heartbeat.
  const within = (waitMs: number): Promise<IteratorResult<unknown> | typeof silence> => {
    if (next === undefined) {
      const pending = nextOf(iterator);
      const ready = (): void => {
        isReady = true;
        settled?.(pending);
      };
      next = pending;
      isReady = false;
      pending.then(ready, ready);
    }
    if (isReady) return next;

    const { promise, resolve } = Promise.withResolvers<IteratorResult<unknown> | typeof silence>();
    settled = resolve;
    const timer = clock.setTimer(waitMs, () => resolve(silence));
    return promise.finally(() => timer.cancel());
  };

  if (!signal.aborted) await within(limits.firstItemMs);

  return (async function* (): AsyncGenerator<string, void> {
    try {
      yield ': open\n\n';

      while (!signal.aborted) {
        const result = await within(streamLimits.heartbeatMs);
        if (signal.aborted) return;

        if (result === silence) {
          yield ': alive\n\n';
          continue;
        }
        if (result.done) {
          yield 'event: end\ndata: null\n\n';
          return;
        }

        next = undefined;
        yield await itemEvent(binding, result.value);
      }
    } catch (thrown) {
      if (signal.aborted) return;
      const { body } = await declaredFailureResponse(binding, thrown, log).catch((error: unknown) =>
        unexpectedFailure(binding, error, log),
      );
      yield `event: failure\ndata: ${JSON.stringify(body)}\n\n`;
    } finally {
      stop();
    }
  })();
}

async function nextOf(iterator: AsyncIterator<unknown>): Promise<IteratorResult<unknown>> {
  const result = await iterator.next();
  throwIfError(result.value);
  return result;
}

async function itemEvent(binding: ServedBinding, given: unknown): Promise<string> {
  const { name, operation } = binding;
  const item = (await validatedOutput(binding, operation.stream, given, `An item of ${name}`)) ?? null;

  const id = operation.cursor && `id: ${encodeURIComponent(operation.cursor(item as never))}\n`;
  return `${id ?? ''}data: ${JSON.stringify(item)}\n\n`;
}

function unexpectedFailure(
  { path }: Binding,
  error: unknown,
  log: ServiceContext['log'],
): { body: unknown } {
  // A failed assertion is rethrown as an unhandled rejection, to end the process as in other handlers.
  if (error instanceof AssertionFailure) queueMicrotask(() => Promise.reject(error));

  const response = toErrorResponse(error, log);
  if (response.status >= 500) log.error({ endpoint: path, status: 'error', error });
  return { body: defaultErrorBody(response) };
}

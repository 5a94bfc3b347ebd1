import type { Host } from '../../../foundation/host/index.ts';
import { CallContext, runInContext } from '../../../network/calls/serving/index.ts';
import type { RequestTelemetry } from './requests.ts';

/** A message received over a persistent connection, such as a WebSocket or a link. */
export interface ReceivedMessage {
  /** The kind of message. Like a route, it must have low cardinality. */
  readonly name: string;
  /**
   * The trace context from `currentTraceparent` in another process of the cluster. Omit it for messages from
   * clients, which are untrusted; a new trace then starts.
   */
  readonly traceparent?: unknown;
}

export type HandleMessage = <Result>(message: ReceivedMessage, handle: () => Result) => Result;

/** Handles each message as a request of its own: calls and log lines of `handle` belong to its trace. */
export function createTracedMessageHandler(
  host: Host,
  requests: RequestTelemetry | undefined,
): HandleMessage {
  const { clock, random } = host;
  return ({ name, traceparent }, handle) => {
    const context = new CallContext({ random, traceparent, startTrace: requests?.startTrace });
    requests?.begins(context);
    const startedAtMs = clock.nowMs();
    const ended = (isFailed: boolean): void =>
      requests?.messageEnded({ context, name, startedAtMs, isFailed });
    const failed = (error: unknown): void => {
      context.thrown = error;
      ended(true);
    };
    let result: ReturnType<typeof handle>;
    try {
      result = runInContext(context, handle);
    } catch (error) {
      failed(error);
      throw error;
    }
    if (result instanceof Promise) {
      result.then(() => ended(false), failed);
    } else ended(false);
    return result;
  };
}

import type { ClientConnection } from './forward/client.ts';
import type { GatewayResponse } from './forward/own-response.ts';
import type { Refusal } from './refusals.ts';

const passingStatuses = [429, 502, 503, 504];

/**
 * A browser's `EventSource` reconnects when a stream ends, but gives up for good at any status except 200.
 * Returns an empty stream in place of a refusal that will pass, if the request comes from one.
 */
export function eventSourceRetryResponse(
  { reader }: ClientConnection,
  refused: Refusal,
): GatewayResponse | undefined {
  const { method, head } = reader;
  // Browsers add both to every request of an EventSource. Other clients can handle a status.
  const isEventSource =
    method === 'GET' &&
    head.valueOf('accept') === 'text/event-stream' &&
    head.valueOf('cache-control') === 'no-cache';
  if (!isEventSource || !passingStatuses.includes(refused.status)) return undefined;

  const { status, retryAfterS = 1, lines = '' } = refused;
  return {
    status: 200,
    body: Buffer.from(`: ${status}\nretry: ${retryAfterS * 1_000}\n\n`),
    lines: `${lines}content-type: text/event-stream\r\ncache-control: no-store\r\n`,
  };
}

import type { ClientConnection } from './forward/client.ts';
import type { GatewayGeneratedResponse } from './forward/own-response.ts';
import type { GatewayRefusal } from './refusals.ts';

const passingStatuses = [429, 502, 503, 504];

/**
 * If a request comes from a browser's `EventSource`, returns an empty stream in place of a temporary error.
 * An `EventSource` reconnects when a stream ends, but gives up permanently at any status except 200.
 */
export function eventSourceRetryResponse(
  { reader }: ClientConnection,
  refused: GatewayRefusal,
): GatewayGeneratedResponse | undefined {
  const { method, head } = reader;
  // Browsers send these Accept and Cache-Control values with every `EventSource` request. Other clients can
  // handle an error status.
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

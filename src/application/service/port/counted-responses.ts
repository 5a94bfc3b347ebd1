import type * as http from 'node:http';
import type { Socket } from 'node:net';
import { addresseeHeader, mustEchoTargetServiceHeader } from '../../../network/calls/serving/index.ts';
import { recordResponseSent } from '../requests/served.ts';
import type { ConnectionTracker, ConnectionTrackerOptions } from './connections.ts';

const { ServerResponse } = process.getBuiltinModule('node:http');

type WriteHead = (status: number, ...rest: unknown[]) => http.ServerResponse;
type End = (...args: unknown[]) => http.ServerResponse;

/**
 * Returns a response class that knows its position on its connection. During a drain, the response to the
 * last request read has `Connection: close`. That includes requests from before the drain, because it is
 * decided when the headers are written.
 */
export function connectionAwareResponseClass(
  connections: ConnectionTracker,
  {
    clientErrors,
    clock,
    isMisdirected,
  }: ConnectionTrackerOptions & {
    readonly isMisdirected?: ((headers: http.IncomingHttpHeaders) => boolean) | undefined;
  },
  isDraining: () => boolean,
): typeof http.ServerResponse {
  const writeHead = ServerResponse.prototype.writeHead as WriteHead;
  class Response extends ServerResponse {
    readonly number: number;

    // node:http creates one response for each request that it has read, in request order.
    constructor(...args: ConstructorParameters<typeof http.ServerResponse>) {
      super(...args);
      const use = connections.useOf(args[0].socket);
      this.number = use === undefined ? 0 : ++use.read;
    }

    // Called by node:http when the whole response has been handed to the kernel.
    override detachSocket(socket: Socket): void {
      super.detachSocket(socket);
      connections.responded(socket);
    }
  }
  const override: WriteHead = function (this: http.ServerResponse, status, reason, headers) {
    const { socket } = this.req;
    const use = connections.useOf(socket);
    if (isDraining() || use?.isLent === true) {
      if (use !== undefined && (this as Response).number === use.read) {
        this.shouldKeepAlive = false;
        use.last = use.read;
        // node:http calls this after the response; further input must not reset the connection.
        socket.destroySoon = () => clientErrors.closeGently(socket);
      }
    }
    const repeats =
      mustEchoTargetServiceHeader(status) || (status === 421 && isMisdirected?.(this.req.headers) === true);
    const addressee = repeats ? this.req.headers[addresseeHeader] : undefined;
    if (addressee !== undefined) this.setHeader(addresseeHeader, addressee);
    const response = writeHead.call(this, status, reason, headers);
    // An event stream lasts as long as the client listens, so its latency ends at the headers.
    if (isEventStream(this, typeof reason === 'object' ? reason : headers)) {
      recordResponseSent(this, clock.nowMs());
      if (use !== undefined) use.isStreaming = true;
    }
    return response;
  };
  Response.prototype.writeHead = override as typeof Response.prototype.writeHead;
  const end = ServerResponse.prototype.end as End;
  const timed: End = function (this: http.ServerResponse, ...args) {
    // The clock is read before the write, because the client may act on the response before this process runs
    // again.
    const atMs = clock.nowMs();
    end.apply(this, args);
    if (this.writableLength === 0) recordResponseSent(this, atMs);
    return this;
  };
  Response.prototype.end = timed as typeof Response.prototype.end;
  return Response as typeof http.ServerResponse;
}

/** `headers` is the argument of `writeHead`, in any of the forms that it accepts. */
function isEventStream(response: http.ServerResponse, headers: unknown): boolean {
  const given = (headers as http.OutgoingHttpHeaders | undefined)?.['content-type'];
  return String(given ?? response.getHeader('content-type')).startsWith('text/event-stream');
}

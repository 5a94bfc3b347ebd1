import { keyHeaders } from '../../../foundation/cluster-key/index.ts';
import { describeError, jsonOrUndefined } from '../../../foundation/std/index.ts';
import { clusterHttpAgent } from '../../../foundation/tls/index.ts';
import type { RegistrationResponse } from '../core/announcer-events.ts';
import { limits } from '../limits.ts';
import type { PutInstanceBody } from '../schemas.ts';
import type { Position } from '../watch-frame.ts';
import { formatPosition, paths } from '../wire.ts';
import { type HttpRequest, sendHttpRequest } from './exchange.ts';
import type { PutCall, RegistryTransport, RemoveCall, WatchListener } from './transport.ts';

/**
 * Sends requests over HTTP/1.1, with one connection for each watch stream. It has no timeouts, because the
 * state machines for registration and for watches set them.
 */
export class HttpRegistryTransport implements RegistryTransport {
  readonly #key: string | undefined;
  readonly #agent = clusterHttpAgent();

  /** `key` is the cluster key, which is sent with every registration and deregistration. */
  constructor(key: string | undefined) {
    this.#key = key;
  }

  watch(
    registry: string,
    service: string,
    from: Position | undefined,
    listener: WatchListener,
  ): () => void {
    const headers: Record<string, string> = { accept: 'text/event-stream' };
    if (from !== undefined) headers['last-event-id'] = formatPosition(from);
    const request = { method: 'GET', url: new URL(paths.watch(service), registry).href, headers } as const;
    const abort = sendHttpRequest(this.#agent, request, {
      started: (status) => {
        if (status === 200) return listener.opened();
        abort();
        listener.ended(`it responded with ${status}`);
      },
      received: (chunk) => listener.received(chunk),
      ended: (error) => listener.ended(error === undefined ? 'it closed the stream' : describeError(error)),
    });
    return abort;
  }

  put(registry: string, request: PutCall, done: (response: RegistrationResponse) => void): () => void {
    const { service, instance, leaseMs, sequence } = request;
    const { id, metadata, ...described } = instance;
    const body: PutInstanceBody = {
      ...described,
      metadata: metadata === undefined ? undefined : { ...metadata },
      leaseMs,
      sequence,
    };
    const path = paths.instance(service, id);
    return this.#write(
      registry,
      { method: 'PUT', path, headers: jsonType, body: JSON.stringify(body) },
      ({ leaseMs }) => (typeof leaseMs === 'number' ? { result: 'listed', leaseMs } : undefined),
      done,
    );
  }

  remove(
    registry: string,
    request: RemoveCall,
    done: (response: RegistrationResponse) => void,
  ): () => void {
    const { service, id, incarnation } = request;
    const path = `${paths.instance(service, id)}?incarnation=${encodeURIComponent(incarnation)}`;
    return this.#write(
      registry,
      { method: 'DELETE', path, headers: {} },
      ({ removed }) => (typeof removed === 'boolean' ? { result: 'removed' } : undefined),
      done,
    );
  }

  async close(): Promise<void> {
    this.#agent.destroy();
  }

  #write(
    registry: string,
    { path, ...request }: Omit<HttpRequest, 'url'> & { readonly path: string },
    read: ReadReply,
    done: (response: RegistrationResponse) => void,
  ): () => void {
    const headers = { ...request.headers, ...keyHeaders(this.#key) };
    const chunks: Buffer[] = [];
    let bytes = 0;
    let status = 0;
    return sendHttpRequest(
      this.#agent,
      { ...request, url: new URL(path, registry).href, headers },
      {
        started: (code) => {
          status = code;
        },
        received: (chunk) => {
          bytes += chunk.length;
          if (bytes <= limits.answerBytesMax) chunks.push(chunk);
        },
        ended: (error) => {
          if (error !== undefined) done({ result: 'failed', why: describeError(error) });
          else done(interpret(status, Buffer.concat(chunks).toString('utf8'), read));
        },
      },
    );
  }
}

const jsonType = { 'content-type': 'application/json' };

/** Parses a response body. Returns undefined if it is not a valid registry response. */
type ReadReply = (body: Readonly<Record<string, unknown>>) => RegistrationResponse | undefined;

/** Converts an HTTP response of the registry to the input of the registration state machine. */
function interpret(status: number, text: string, read: ReadReply): RegistrationResponse {
  const body = Object(jsonOrUndefined(text));
  const why: string =
    typeof body.error?.message === 'string' ? body.error.message : `it responded with ${status}`;
  if (status === 401 || status === 403) return { result: 'key-refused' };
  if (status === 409) return { result: 'fenced', why };
  if (status === 429 || status >= 500) return { result: 'failed', why };
  if (status !== 200) return { result: 'rejected', why };
  return read(body) ?? { result: 'rejected', why: 'it does not respond like a registry' };
}

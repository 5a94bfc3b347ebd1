import { randomBytes } from 'node:crypto';
import { type MessageEvent, responseIdOf } from '../../../foundation/host/index.ts';
import {
  describeError,
  HoldfastError,
  jsonOrUndefined,
  shellQuote,
} from '../../../foundation/std/index.ts';
import type { ExperimentRequest, ExperimentResponse } from '../../../operations/topology/index.ts';
import { limits } from './limits.ts';
import type { Exchange } from './wire.ts';

/** The box that stands for the reader. */
export const visitorBoxName = 'You';

const headersOf = ({ headers, body }: ExperimentRequest): Record<string, string> => ({
  ...headers,
  ...(body !== undefined && { 'content-type': 'application/json' }),
});

export function curlCommandOf(request: ExperimentRequest): string {
  const { method = 'GET', url, body } = request;
  const words = ['curl'];

  if (method !== 'GET') words.push('-X', method);
  words.push(shellQuote(url));
  for (const [name, value] of Object.entries(headersOf(request))) {
    words.push('-H', shellQuote(`${name}: ${value}`));
  }
  if (body !== undefined) words.push('-d', shellQuote(JSON.stringify(body)));
  return words.join(' ');
}

/** Sends the requests of an experiment, and keeps the latest ones with their responses. */
export class ExchangeRecorder {
  readonly #note: (box: string, event: MessageEvent) => void;
  #latest: readonly Exchange[] = [];

  /** `note` adds the events of a client to the replay. */
  constructor(note: (box: string, event: MessageEvent) => void) {
    this.#note = note;
  }

  get latest(): readonly Exchange[] {
    return this.#latest;
  }

  async send<Body>(request: ExperimentRequest): Promise<ExperimentResponse<Body>> {
    const startedMs = performance.now();
    const elapsedMs = (): number => Math.round(performance.now() - startedMs);
    const curl = curlCommandOf(request);

    // The receiver knows the request by its span id. The curl command is the same request without it.
    const id = randomBytes(8).toString('hex');
    const traceId = randomBytes(16).toString('hex');
    const traceparent = `00-${traceId}-${id}-01`;
    const { from = visitorBoxName, method = 'GET', isRoutine } = request;
    const { host, pathname } = new URL(request.url);
    const text = request.says ?? `sends ${method} ${pathname} to {to}`;
    this.#note(from, {
      type: 'sent',
      id,
      to: host,
      description: { label: method, text, isRoutine },
      traceId,
    });

    try {
      const response = await fetch(request.url, {
        method,
        headers: { ...headersOf(request), traceparent },
        body: request.body === undefined ? null : JSON.stringify(request.body),
        signal: AbortSignal.timeout(limits.requestTimeoutMs),
      });
      const { status, headers } = response;
      const body = await response.text();
      this.#noteResponse(request, id, status);
      const tookMs = elapsedMs();

      this.#record({ curl, status, response: body.slice(0, limits.responseLengthMax), tookMs });
      return { status, headers, body: jsonOrUndefined(body) ?? {}, tookMs };
    } catch (cause) {
      this.#record({ curl, status: null, response: describeError(cause), tookMs: elapsedMs() });
      const message = `${host} did not respond.`;
      throw new HoldfastError('unavailable', message, { cause });
    }
  }

  #noteResponse(
    { from = visitorBoxName, explain }: ExperimentRequest,
    requestId: string,
    status: number,
  ): void {
    const id = responseIdOf(requestId);
    const explanation = explain?.(status);
    const text = `responds ${status} to {to}${explanation === undefined ? '' : `: ${explanation}`}`;
    this.#note(from, { type: 'described', id, description: { label: String(status), text } });
    this.#note(from, { type: 'received', id });
  }

  #record(exchange: Omit<Exchange, 'id'>): void {
    const id = (this.#latest[0]?.id ?? 0) + 1;
    this.#latest = [{ id, ...exchange }, ...this.#latest].slice(0, limits.exchangesMax);
  }
}

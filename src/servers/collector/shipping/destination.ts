import { Agent, request } from 'undici';
import { HoldfastError, parseRetryAfterMs } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { LogDocument } from '../query/document.ts';
import type { LogShippingSettings } from '../shipping-settings.ts';

/** The outcome for one document. A `delayed` one is retried. */
export type LogShippingOutcome =
  { readonly kind: 'stored' } | { readonly kind: 'delayed' | 'rejected'; readonly why: string };

/** Returns an outcome for each document, or rejects if the request as a whole failed. */
export type LogDocumentSender = (
  documents: readonly LogDocument[],
) => Promise<readonly LogShippingOutcome[]>;

export interface LogShippingResponse {
  readonly status: number;
  readonly text: string;
  readonly retryAfterMs: number | undefined;
}

/** HTTP requests to Elasticsearch or Logstash, with their credentials and certificate authority. */
export class LogShippingDestination {
  readonly #settings: LogShippingSettings;
  readonly #agent: Agent;

  constructor(settings: LogShippingSettings) {
    const { ca } = settings;
    this.#settings = settings;
    this.#agent = new Agent({
      connect: ca === undefined ? {} : { ca },
      maxResponseSize: limits.bodyBytesMax,
    });
  }

  async request(
    method: string,
    path: string,
    body?: string,
    type = 'application/json',
  ): Promise<LogShippingResponse> {
    const { url, authorization } = this.#settings;
    const response = await request(url + path, {
      method,
      headers: {
        ...(body !== undefined && { 'content-type': type }),
        ...(authorization && { authorization }),
      },
      body: body ?? null,
      dispatcher: this.#agent,
      signal: AbortSignal.timeout(limits.shippingTimeoutMs),
    });
    const retryAfterMs = parseRetryAfterMs(response.headers['retry-after']);
    return { status: response.statusCode, text: await response.body.text(), retryAfterMs };
  }

  /** Ends the requests in flight. */
  close(): Promise<void> {
    return this.#agent.destroy();
  }
}

/** Throws unless the reply is a success: `out_of_range` if the request was too large. */
export function requireLogShippingSuccess({ status, text, retryAfterMs }: LogShippingResponse): void {
  if (status >= 200 && status < 300) return;
  const hint = status === 401 || status === 403 ? ' Check the credentials.' : '';
  const message = `It responded with status ${status}: ${text.slice(0, 200)}${hint}`;
  throw new HoldfastError(
    status === 413 ? 'out_of_range' : 'unavailable',
    message,
    retryAfterMs === undefined ? {} : { retryAfterMs },
  );
}

/** Logstash's HTTP input makes an event of each element of a JSON array, and responds once all are queued. */
export const logstashSender =
  (destination: LogShippingDestination): LogDocumentSender =>
  async (documents) => {
    requireLogShippingSuccess(await destination.request('POST', '', JSON.stringify(documents)));
    return documents.map(() => ({ kind: 'stored' }));
  };

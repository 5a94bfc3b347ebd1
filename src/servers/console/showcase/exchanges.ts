import { describeError, HoldfastError, jsonOrUndefined } from '../../../foundation/std/index.ts';
import type { ExperimentRequest, ExperimentResponse } from '../../../operations/topology/index.ts';
import { limits } from './limits.ts';
import type { Exchange } from './wire.ts';

const shellQuoted = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;

const headersOf = ({ headers, body }: ExperimentRequest): Record<string, string> => ({
  ...headers,
  ...(body !== undefined && { 'content-type': 'application/json' }),
});

export function curlCommandOf(request: ExperimentRequest): string {
  const { method = 'GET', url, body } = request;
  const words = ['curl'];

  if (method !== 'GET') words.push('-X', method);
  words.push(shellQuoted(url));
  for (const [name, value] of Object.entries(headersOf(request))) {
    words.push('-H', shellQuoted(`${name}: ${value}`));
  }
  if (body !== undefined) words.push('-d', shellQuoted(JSON.stringify(body)));
  return words.join(' ');
}

/** Sends the requests of an experiment, and keeps the latest ones with their responses. */
export class ExchangeRecorder {
  #latest: readonly Exchange[] = [];

  get latest(): readonly Exchange[] {
    return this.#latest;
  }

  async send<Body>(request: ExperimentRequest): Promise<ExperimentResponse<Body>> {
    const startedMs = performance.now();
    const elapsedMs = (): number => Math.round(performance.now() - startedMs);
    const curl = curlCommandOf(request);

    try {
      const response = await fetch(request.url, {
        method: request.method ?? 'GET',
        headers: headersOf(request),
        body: request.body === undefined ? null : JSON.stringify(request.body),
        signal: AbortSignal.timeout(limits.requestTimeoutMs),
      });
      const { status, headers } = response;
      const text = await response.text();
      const tookMs = elapsedMs();

      this.#record({ curl, status, response: text.slice(0, limits.responseLengthMax), tookMs });
      return { status, headers, body: jsonOrUndefined(text) ?? {}, tookMs };
    } catch (cause) {
      this.#record({ curl, status: null, response: describeError(cause), tookMs: elapsedMs() });
      const message = `${new URL(request.url).host} did not respond. "Heal everything" starts it again.`;
      throw new HoldfastError('unavailable', message, { cause });
    }
  }

  #record(exchange: Omit<Exchange, 'id'>): void {
    const id = (this.#latest[0]?.id ?? 0) + 1;
    this.#latest = [{ id, ...exchange }, ...this.#latest].slice(0, limits.exchangesMax);
  }
}

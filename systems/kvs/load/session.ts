import { setTimeout } from 'node:timers/promises';
import type { CausalSession } from 'holdfast/checkers';
import type { ClientOperation } from 'holdfast/topology';
import { Agent } from 'undici';
import { limits } from './limits.ts';
import { type ReplicaResponse, send } from './request.ts';

export interface SessionOptions {
  readonly name: string;
  /** `host:port` of each replica. The session starts with the first. */
  readonly addresses: readonly string[];
  /** Records the session's operations and their results. */
  readonly history: CausalSession;
  /** Keys that all sessions write to. */
  readonly contested: readonly string[];
  /** Pause between requests. The default is none. */
  readonly restMs?: number | undefined;
  readonly requestMs?: number | undefined;
  /** Called before each write to a key that is written once: it may take effect without a response. */
  readonly onTried: (key: string) => void;
  /** Called when such a write was acknowledged. */
  readonly onKept: (key: string) => void;
  /** Called when an operation is served, however many replicas it tried, or when it times out. */
  readonly record?: ((operation: ClientOperation) => void) | undefined;
}

/**
 * One sequential client. It carries its causal metadata along, and moves to the next replica when one does
 * not respond or does not cover that metadata. It mostly writes its own keys, once each and with the key as
 * the value; all of those must exist in the end.
 */
export class Session {
  readonly #options: SessionOptions;
  readonly #agent = new Agent({ connections: 1, connect: { timeout: 2_000 } });
  #metadata: unknown = null;
  #at = 0;
  #count = 0;
  #isOver = false;
  /** When the session began waiting for a replica to serve it. */
  #sinceMs: number | undefined;
  /** The number of responses with status 2xx or 404. */
  answered = 0;

  constructor(options: SessionOptions) {
    this.#options = options;
  }

  get name(): string {
    return this.#options.name;
  }

  /** The session's causal metadata. */
  get metadata(): unknown {
    return this.#metadata;
  }

  async run(): Promise<void> {
    const { restMs = 0 } = this.#options;
    while (!this.#isOver) {
      await this.#act(this.#count++);
      if (restMs > 0) await setTimeout(restMs);
    }
    await this.#agent.destroy();
  }

  stop(): void {
    this.#isOver = true;
  }

  #act(count: number): Promise<void> {
    const { name, contested } = this.#options;
    const key = contested[(count * 7 + name.length) % contested.length] as string;
    const mark = `${name}.${count}`;
    switch (count % 8) {
      case 3:
        return this.#put(key, mark);
      case 5:
        return this.#get(key);
      case 6:
        return this.#delete(key, mark);
      case 7:
        return this.#get(key);
      default:
        return this.#put(mark, mark);
    }
  }

  async #put(key: string, value: string): Promise<void> {
    const { history, onTried, onKept } = this.#options;
    if (key === value) onTried(key);
    const response = await this.#send('PUT', key, value);
    if (response === undefined) history.put(key, value, 'unknown');
    else if (response.status === 200 || response.status === 201) {
      history.put(key, value);
      if (key === value) onKept(key);
    }
  }

  async #get(key: string): Promise<void> {
    const { history } = this.#options;
    const response = await this.#send('GET', key);
    if (response?.status === 200) history.get(key, response.body.value as string);
    else if (response?.status === 404) history.absent(key);
  }

  async #delete(key: string, id: string): Promise<void> {
    const { history } = this.#options;
    const response = await this.#send('DELETE', key);
    if (response?.status === 200) history.delete(key, id);
    else if (response?.status === 404) {
      // Another delete may have come first. The response does not say whether this one was written too.
      history.delete(key, id, 'unknown').absent(key);
    } else if (response === undefined) history.delete(key, id, 'unknown');
  }

  /** Returns undefined if there was no response, in which case the request may have been executed. */
  async #send(
    method: 'GET' | 'PUT' | 'DELETE',
    key: string,
    value?: string,
  ): Promise<ReplicaResponse | undefined> {
    const { addresses, requestMs = limits.requestMs } = this.#options;
    const address = addresses[this.#at % addresses.length] as string;
    this.#sinceMs ??= performance.now();
    const request = { address, method, key, value, metadata: this.#metadata };
    const response = await send({ ...request, withinMs: requestMs, dispatcher: this.#agent });
    if (response !== undefined && (response.status < 300 || response.status === 404)) {
      this.#metadata = response.body['causal-metadata'];
      this.answered++;
      this.#ended(this.#sinceMs);
    } else {
      this.#at++;
      if (performance.now() - this.#sinceMs > limits.operationTimeoutMs) {
        this.#ended(
          this.#sinceMs,
          `no replica served it in time, ${address} ${response?.status ?? 'silent'}`,
        );
      }
      await setTimeout(limits.moveOnMs);
    }
    // After a 504 the write may or may not have taken effect.
    return response?.status === 504 ? undefined : response;
  }

  #ended(startMs: number, error?: string): void {
    this.#sinceMs = undefined;
    this.#options.record?.({ client: this.name, startMs, error });
  }
}

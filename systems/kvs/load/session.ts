import { setTimeout } from 'node:timers/promises';
import type { CausalSession } from 'holdfast/checkers';
import type { ClientOperation } from 'holdfast/topology';
import { Agent } from 'undici';
import { limits } from './limits.ts';
import { type KvsHttpMethod, type ReplicaResponse, sendToReplica } from './request.ts';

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
  /** Called when an operation is served, however many replicas it tried, or when it times out. */
  readonly record?: ((operation: ClientOperation) => void) | undefined;
}

/**
 * One sequential client. It carries its causal metadata along, and moves to the next replica when one does
 * not respond or lacks the writes that the metadata refers to. It mostly writes its own keys, once each and
 * with the key as the value; all of those must exist in the end.
 */
export class ClientSession {
  readonly name: string;
  /** The session's causal metadata. */
  metadata: unknown = null;
  /** The number of responses with status 2xx or 404. */
  answered = 0;
  /**
   * The write-once keys whose write was attempted, which may exist, and those whose write was acknowledged,
   * which must exist.
   */
  readonly attempted: string[] = [];
  readonly acknowledged: string[] = [];
  readonly #options: SessionOptions;
  readonly #agent = new Agent({ connections: 1, connect: { timeout: 2_000 } });
  #at = 0;
  #isOver = false;
  /** When the session began waiting for a replica to serve it. */
  #sinceMs: number | undefined;

  constructor(options: SessionOptions) {
    this.name = options.name;
    this.#options = options;
  }

  async run(): Promise<void> {
    const { restMs = 0 } = this.#options;
    for (let count = 0; !this.#isOver; count++) {
      await this.#act(count);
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
      case 7:
        return this.#get(key);
      case 6:
        return this.#delete(key, mark);
      default:
        return this.#put(mark, mark);
    }
  }

  async #put(key: string, value: string): Promise<void> {
    const { history } = this.#options;
    if (key === value) this.attempted.push(key);
    const response = await this.#send('PUT', key, value);
    if (response === undefined) history.put(key, value, 'unknown');
    else if (response.status === 200 || response.status === 201) {
      history.put(key, value);
      if (key === value) this.acknowledged.push(key);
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
      // Record the delete's outcome as unknown: another delete may have come first, and the response does not
      // say whether this one was written too.
      history.delete(key, id, 'unknown').absent(key);
    } else if (response === undefined) history.delete(key, id, 'unknown');
  }

  /** Returns undefined if there was no response, in which case the request may have been executed. */
  async #send(method: KvsHttpMethod, key: string, value?: string): Promise<ReplicaResponse | undefined> {
    const { addresses, requestMs } = this.#options;
    const address = addresses[this.#at % addresses.length] as string;
    this.#sinceMs ??= performance.now();
    const request = { address, method, key, value, metadata: this.metadata };
    const response = await sendToReplica({ ...request, withinMs: requestMs, dispatcher: this.#agent });
    if (response !== undefined && (response.status < 300 || response.status === 404)) {
      this.metadata = response.body['causal-metadata'];
      this.answered++;
      this.#ended(this.#sinceMs);
    } else {
      this.#at++;
      const error = `no replica served it in time, ${address} ${response?.status ?? 'silent'}`;
      if (performance.now() - this.#sinceMs > limits.operationTimeoutMs) this.#ended(this.#sinceMs, error);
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

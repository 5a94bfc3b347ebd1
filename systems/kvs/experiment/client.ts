import type { ExperimentContext, PictureBox, PictureLink, RunningInstance } from 'holdfast/topology';

export const experimentKey = 'experiment-colour';

interface KeyResponse {
  readonly value: unknown;
  readonly error: string;
  readonly 'causal-metadata': unknown;
}

/** A client of the store. With each request it sends the causal metadata of its last response. */
export class ExperimentClient {
  readonly name: string;
  readonly #context: ExperimentContext;
  #replica: RunningInstance;
  #metadata: unknown = null;
  #lastResponse = 'none';

  constructor(name: string, replica: RunningInstance, context: ExperimentContext) {
    this.name = name;
    this.#replica = replica;
    this.#context = context;
  }

  get box(): PictureBox {
    return { name: this.name, facts: { 'last response': this.#lastResponse } };
  }

  /** Leads to the replica that the client used last. */
  get link(): PictureLink {
    return { from: this.name, to: this.#replica.name };
  }

  async write(replica: RunningInstance, value: string): Promise<string> {
    const response = await this.#send(replica, value);
    const verb = response.startsWith('2') ? 'wrote' : 'tried to write';
    return `${this.name} ${verb} "${value}" at ${replica.name}: ${response}.`;
  }

  async read(replica: RunningInstance): Promise<string> {
    return `${this.name} read at ${replica.name}: ${await this.#send(replica)}.`;
  }

  async #send(replica: RunningInstance, value?: string): Promise<string> {
    this.#replica = replica;
    this.#lastResponse = 'none';
    const { status, body } = await this.#context.send<KeyResponse>({
      url: `${replica.address}/kvs/${experimentKey}`,
      headers: this.#metadata === null ? {} : { 'causal-metadata': String(this.#metadata) },
      ...(value !== undefined && { method: 'PUT', body: { value } }),
    });

    this.#metadata = body['causal-metadata'] ?? this.#metadata;
    this.#lastResponse = body.value === undefined ? `${status}` : `${status} ${JSON.stringify(body.value)}`;
    return body.error === undefined ? this.#lastResponse : `${status} "${body.error}"`;
  }
}

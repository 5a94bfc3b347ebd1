import type { ExperimentContext, RunningInstance } from 'holdfast/topology';
import { experimentKey } from '../replica/version-route.ts';
import type { ReplicaNetwork } from './replicas.ts';
import { formatVector, positionsAhead, type RealVector, vectorOfToken } from './vectors.ts';

interface KeyResponse {
  readonly value: unknown;
  readonly error: string;
  readonly 'causal-metadata': string;
}

export interface ClientResult {
  readonly text: string;
  readonly status: number;
  readonly value: unknown;
}

/** A client of the store. With each request it sends the causal metadata of its last response. */
export class ExperimentClient {
  readonly name: string;
  /** The replica that the client used last. */
  replica: RunningInstance;
  lastResponse = 'none';
  /** The value that the client wrote last. */
  written: string | undefined;
  readonly #context: ExperimentContext;
  readonly #network: ReplicaNetwork;
  /** A token leaves out what its other entries imply, so the earlier ones still count. */
  readonly #tokens: string[] = [];

  constructor(name: string, replica: RunningInstance, network: ReplicaNetwork, context: ExperimentContext) {
    this.name = name;
    this.replica = replica;
    this.#network = network;
    this.#context = context;
  }

  get vector(): number[] {
    return this.#network.writes.countsIn(...this.#tokens.map(vectorOfToken));
  }

  get realVector(): RealVector {
    return vectorOfToken(this.#tokens.at(-1) ?? '');
  }

  async write(replica: RunningInstance, value: string): Promise<ClientResult> {
    const result = await this.#send(replica, `writes "${value}" at {to}`, value);
    const isWritten = result.status < 300;
    if (isWritten) {
      this.written = value;
      this.#network.writes.add(this.#network.replicas.indexOf(replica), this.#tokens.at(-1) ?? '', value);
    }

    const verb = isWritten ? 'wrote' : 'tried to write';
    return { ...result, text: `${this.name} ${verb} "${value}" at ${replica.name}: ${result.text}.` };
  }

  async read(replica: RunningInstance): Promise<ClientResult> {
    const result = await this.#send(replica, 'reads at {to}');
    return { ...result, text: `${this.name} read at ${replica.name}: ${result.text}.` };
  }

  async #send(replica: RunningInstance, says: string, value?: string): Promise<ClientResult> {
    const token = this.#tokens.at(-1);
    const refusal = await this.#explainRefusal(replica);
    this.replica = replica;
    this.lastResponse = 'none';

    const { status, body } = await this.#context.send<KeyResponse>({
      url: `${replica.address}/kvs/${experimentKey}`,
      headers: token === undefined ? {} : { 'causal-metadata': token },
      ...(value !== undefined && { method: 'PUT', body: { value } }),
      from: this.name,
      says: `${says}, and sends the vector ${formatVector(this.vector)}`,
      explain: (responded) => (responded === 503 ? refusal : undefined),
    });

    const metadata = body['causal-metadata'];
    if (metadata) this.#tokens.push(metadata);
    this.lastResponse = body.value === undefined ? `${status}` : `${status} ${JSON.stringify(body.value)}`;
    const text = body.error === undefined ? this.lastResponse : `${status} "${body.error}"`;
    return { text, status, value: body.value };
  }

  /** Compares the two vectors just before a request. Undefined if they give no reason to refuse it. */
  async #explainRefusal(replica: RunningInstance): Promise<string | undefined> {
    const state = await this.#network.stateOf(replica);
    if (state === undefined) return undefined;

    const [position] = positionsAhead(this.vector, state.vector);
    if (position === undefined) return undefined;
    const writer = this.#network.replicas[position]?.name;
    const lacking = `a write from ${writer} that ${this.name} has seen`;
    return `its own vector is ${formatVector(state.vector)}, so it lacks ${lacking}`;
  }
}

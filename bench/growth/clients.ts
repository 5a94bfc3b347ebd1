import { decodeToken, type StoreResult } from 'holdfast/causal-store';
import { assert, must, Prng } from 'holdfast/std';
import type { SimulatedStoreCluster } from './cluster.ts';

export interface SimulatedStoreClientsOptions {
  readonly cluster: SimulatedStoreCluster;
  readonly clients: number;
  readonly seed: number;
  /** The total request rate, regardless of the number of clients. */
  readonly requestsPerS: number;
  /** The share of a writing client's requests that are writes. Every second client only reads. */
  readonly writeShare: number;
  readonly keys: number;
  readonly valueCharacters: number;
  /** The number of replicas that must store a write durably before it is acknowledged. */
  readonly copies: number;
}

/** One client, which carries its token from each response to its next request at any replica. */
interface Client {
  token: string;
  /** The replica at which this client's request is in flight. */
  askedAt: number | undefined;
  /** Numbers the current request, so that responses to abandoned ones are ignored. */
  request: number;
}

/** The clients' observations. */
export class SimulatedStoreClientStats {
  readonly tokenBytes: number[] = [];
  tokenEntriesMax = 0;
  reads = 0;
  writes = 0;
  /** Requests that were refused, or whose replica did not catch up with the client's causal token in time. */
  failures = 0;
}

/**
 * Sends requests at a fixed total rate, each from a random client to a random running replica. The path
 * between clients and replicas takes no time, because it is not being measured.
 */
export class SimulatedStoreClients {
  observations = new SimulatedStoreClientStats();
  readonly #options: SimulatedStoreClientsOptions;
  readonly #prng: Prng;
  readonly #clients: Client[];
  readonly #value: string;
  #isOver = false;

  constructor(options: SimulatedStoreClientsOptions) {
    this.#options = options;
    this.#prng = new Prng(options.seed);
    this.#clients = Array.from({ length: options.clients }, () => ({
      token: '',
      askedAt: undefined,
      request: 0,
    }));
    this.#value = JSON.stringify('v'.repeat(options.valueCharacters));
    this.#later();
  }

  stop(): void {
    this.#isOver = true;
  }

  /** Abandons the requests in flight at a crashed replica. Their clients continue elsewhere. */
  giveUpAt(replica: number): void {
    for (const client of this.#clients) {
      if (client.askedAt !== replica) continue;
      client.askedAt = undefined;
      client.request++;
    }
  }

  #later(): void {
    const { cluster, requestsPerS } = this.#options;
    cluster.simulation.after((this.#prng.fraction() * 2_000) / requestsPerS, () => {
      if (this.#isOver) return;
      this.#later();
      this.#act();
    });
  }

  #act(): void {
    const index = this.#idle();
    const client = must(this.#clients[index], 'a client');
    const replica = this.#anyUp();
    const isWrite = index % 2 === 0 && this.#prng.chance(this.#options.writeShare);
    const key = `k${this.#prng.below(this.#options.keys)}`;
    client.askedAt = replica;
    const request = ++client.request;
    const done = (answer: StoreResult): void => {
      if (client.request !== request) return;
      client.askedAt = undefined;
      this.#answered(client, answer);
    };
    const store = must(this.#options.cluster.store(replica), 'a store that is up');
    const { token } = client;
    const { copies } = this.#options;
    if (isWrite) store.put({ key, token, value: this.#value, copies }, done);
    else store.get({ key, token }, done);
  }

  #answered(client: Client, answer: StoreResult): void {
    const { observations } = this;
    if (!('token' in answer)) {
      observations.failures++;
      return;
    }
    client.token = answer.token;
    if (answer.kind === 'found' || answer.kind === 'absent') observations.reads++;
    else observations.writes++;
    observations.tokenBytes.push(answer.token.length);
    const dots = decodeToken(answer.token, 0);
    assert(dots !== 'unknown', 'a token that the store has given is one of its own');
    observations.tokenEntriesMax = Math.max(observations.tokenEntriesMax, dots.length);
  }

  /** Returns a random client, or the next one without a request in flight. */
  #idle(): number {
    const { length } = this.#clients;
    const start = this.#prng.below(length);
    for (let step = 0; step < length; step++) {
      const index = (start + step) % length;
      if (this.#clients[index]?.askedAt === undefined) return index;
    }
    throw new Error('Every client waits for an answer: the rate is too high for so few.');
  }

  #anyUp(): number {
    const { cluster } = this.#options;
    const start = this.#prng.below(cluster.size);
    for (let step = 0; step < cluster.size; step++) {
      const index = (start + step) % cluster.size;
      if (cluster.store(index) !== undefined) return index;
    }
    throw new Error('No replica is up.');
  }
}

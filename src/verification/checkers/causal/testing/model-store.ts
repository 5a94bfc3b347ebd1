import { must, Prng } from '../../../../foundation/std/index.ts';
import type { CausalOperation } from '../history.ts';
import type { RecordedOperation } from './recorded.ts';

export interface CausalStoreModelOptions {
  readonly seed: number;
  readonly sessions: number;
  readonly replicas: number;
  readonly keys: number;
  /** The fractions of operations that are puts and deletes. The rest are gets. */
  readonly putShare: number;
  readonly deleteShare: number;
  /** The fraction of writes whose response is lost. */
  readonly unknownShare: number;
  /** The number of client operations per replication step between two replicas. */
  readonly operationsPerDelivery: number;
  /** Whether a get that finds nothing reports which delete it saw. */
  readonly tellsDeletes: boolean;
}

interface Version {
  readonly key: number;
  /** Undefined for a delete. */
  readonly value: number | undefined;
  readonly id: number;
  readonly origin: number;
  readonly sequence: number;
  readonly stamp: number;
  /** The number of each replica's writes that must be applied before this one. */
  readonly dependencies: readonly number[];
}

interface Replica {
  readonly applied: number[];
  readonly versions: Map<number, Version>;
  /** This replica's own writes, in order. */
  readonly log: Version[];
  stampMax: number;
}

interface Client {
  readonly name: string;
  token: number[];
  replica: number;
}

/**
 * A causally consistent store in miniature, whose clients' histories are correct by construction. They serve
 * to benchmark checkers and, once mutated, to test them. Replicas apply each other's writes late, each after
 * all it depends on, and keep the write with the highest stamp. A client carries what it has seen from
 * replica to replica in a token. A write without a response takes effect at once, later or never, and is not
 * in its client's token. The same seed gives the same history.
 */
export class CausalStoreModel {
  readonly #options: CausalStoreModelOptions;
  readonly #prng: Prng;
  readonly #replicas: readonly Replica[];
  readonly #clients: readonly Client[];
  /** The deferred effects of writes without a response. */
  readonly #late: (() => void)[] = [];
  #marks = 0;

  constructor(options: CausalStoreModelOptions) {
    this.#options = options;
    this.#prng = new Prng(options.seed);
    const zeros = (): number[] => new Array<number>(options.replicas).fill(0);
    const replica = (): Replica => ({ applied: zeros(), versions: new Map(), log: [], stampMax: 0 });
    this.#replicas = Array.from({ length: options.replicas }, replica);
    this.#clients = Array.from({ length: options.sessions }, (_, index) => ({
      name: `s${index}`,
      token: zeros(),
      replica: index % options.replicas,
    }));
  }

  /** Performs an operation of a random client. */
  next(): RecordedOperation {
    if (this.#prng.chance(1 / this.#options.operationsPerDelivery)) this.#deliverSome();
    const client = this.#pick(this.#clients);
    this.#move(client);
    const key = Math.floor(this.#options.keys * this.#prng.fraction() ** 2);
    const kind = this.#prng.fraction();
    const { putShare, deleteShare } = this.#options;
    const isWrite = kind < putShare + deleteShare;
    const operation = isWrite ? this.#write(client, key, kind < putShare) : this.#get(client, key);
    return { session: client.name, operation };
  }

  /** Delivers everything, and returns the replicas' final states. */
  end(): readonly RecordedOperation[] {
    while (
      this.#replicas.some((to) => this.#replicas.some((from, origin) => this.#deliver(to, from, origin)))
    );
    return this.#replicas.flatMap(({ versions }, index) =>
      [...versions.values()].map((version) => ({
        session: `r${index}`,
        operation: this.#found(version),
        isFinal: true,
      })),
    );
  }

  #get(client: Client, key: number): CausalOperation {
    const version = this.#replicaOf(client).versions.get(key);
    if (version === undefined) return { type: 'absent', key: nameOf(key) };
    see(client, version);
    return this.#found(version);
  }

  #found({ key, value, id }: Version): CausalOperation {
    if (value !== undefined) return { type: 'get', key: nameOf(key), value };
    return this.#options.tellsDeletes
      ? { type: 'absent', key: nameOf(key), by: id }
      : { type: 'absent', key: nameOf(key) };
  }

  #write(client: Client, key: number, isPut: boolean): CausalOperation {
    const id = this.#marks++;
    const hasUnknownOutcome = this.#prng.chance(this.#options.unknownShare);
    const what = { key, value: isPut ? id : undefined, id, dependencies: client.token.slice() };
    const replica = this.#replicaOf(client);
    const origin = client.replica;
    const act = (): Version => write(replica, origin, what);
    if (!hasUnknownOutcome) see(client, act());
    else if (this.#prng.chance(1 / 3)) act();
    else if (this.#prng.chance(1 / 2)) this.#late.push(act);
    const outcome = hasUnknownOutcome ? 'unknown' : 'acknowledged';
    return isPut
      ? { type: 'put', key: nameOf(key), value: id, outcome }
      : { type: 'delete', key: nameOf(key), id, outcome };
  }

  /** Occasionally moves the client to a replica that has everything it has seen. */
  #move(client: Client): void {
    if (!this.#prng.chance(0.1)) return;
    const to = this.#prng.below(this.#replicas.length);
    if (covers(must(this.#replicas[to], 'a replica'), client.token)) client.replica = to;
  }

  #deliverSome(): void {
    if (this.#late.length > 0 && this.#prng.chance(0.3)) this.#late.shift()?.();
    const origin = this.#prng.below(this.#replicas.length);
    const from = must(this.#replicas[origin], 'a replica');
    const to = this.#pick(this.#replicas);
    for (let left = 1 + this.#prng.below(30); left > 0 && this.#deliver(to, from, origin); left--);
  }

  /** Replicates the next write. Returns false if there is none, or if its dependencies are missing. */
  #deliver(to: Replica, from: Replica, origin: number): boolean {
    const version = from.log[to.applied[origin] as number];
    if (to === from || version === undefined || !covers(to, version.dependencies)) return false;
    apply(to, version);
    return true;
  }

  #replicaOf(client: Client): Replica {
    return must(this.#replicas[client.replica], 'a replica');
  }

  #pick<T>(items: readonly T[]): T {
    return must(items[this.#prng.below(items.length)], 'an item');
  }
}

function write(
  replica: Replica,
  origin: number,
  what: Pick<Version, 'key' | 'value' | 'id' | 'dependencies'>,
): Version {
  const version = { ...what, origin, sequence: replica.log.length, stamp: replica.stampMax + 1 };
  replica.log.push(version);
  apply(replica, version);
  return version;
}

function apply(replica: Replica, version: Version): void {
  const { key, stamp, origin, sequence } = version;
  replica.applied[origin] = sequence + 1;
  replica.stampMax = Math.max(replica.stampMax, stamp);
  const held = replica.versions.get(key);
  const isNewer =
    held === undefined || stamp > held.stamp || (stamp === held.stamp && origin > held.origin);
  if (isNewer) replica.versions.set(key, version);
}

function see(client: Client, { origin, sequence, dependencies }: Version): void {
  client.token = client.token.map((count, index) => Math.max(count, dependencies[index] as number));
  client.token[origin] = Math.max(client.token[origin] as number, sequence + 1);
}

function covers(replica: Replica, counts: readonly number[]): boolean {
  return counts.every((count, index) => (replica.applied[index] as number) >= count);
}

function nameOf(key: number): string {
  return `k${key}`;
}

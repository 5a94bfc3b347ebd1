import type { Fault } from 'holdfast/host';
import type { ExperimentContext, PictureLink, RunningInstance } from 'holdfast/topology';
import { experimentKey, type KeyVersionResponse, type VectorResponse } from '../replica/version-route.ts';
import { ExperimentWrites, type RealVector, type WriteId } from './vectors.ts';

const peerOf = ({ address }: RunningInstance): string => new URL(address).host;
const dropTrafficOf = (peer: RunningInstance): Fault => ({
  kind: 'network',
  peer: peerOf(peer),
  drop: true,
});

/** What one replica says of itself. */
export interface ReplicaState {
  /** The value's JSON, or `nothing`. */
  readonly value: string;
  /** The write that has set the value, or null if there is none. */
  readonly write: WriteId | null;
  /** Counts only the experiment's writes. */
  readonly vector: readonly number[];
  readonly realVector: RealVector;
}

/** Reads the replicas, and cuts the links between them. */
export class ReplicaNetwork {
  readonly replicas: readonly RunningInstance[];
  readonly writes: ExperimentWrites;
  readonly #context: ExperimentContext;

  constructor(context: ExperimentContext) {
    this.replicas = context.instancesOf('kvs');
    this.writes = new ExperimentWrites(this.replicas.length);
    this.#context = context;
  }

  get links(): PictureLink[] {
    return this.replicas.flatMap((from, index) =>
      this.replicas.slice(index + 1).map((to) => ({ from: from.name, to: to.name })),
    );
  }

  /** Whether this page has cut any link. */
  get hasCuts(): boolean {
    return Object.keys(this.#context.faults).length > 0;
  }

  /** Keeps the cuts that this page has made before. */
  async cutOff(replica: RunningInstance): Promise<string> {
    const { faults, impose } = this.#context;
    const isCut = (from: RunningInstance, to: RunningInstance): boolean =>
      [from, to].includes(replica) ||
      (faults[from.name] ?? []).some((fault) => fault.kind === 'network' && fault.peer === peerOf(to));

    const plan = this.replicas.map((from) => {
      const unreachable = this.replicas.filter((to) => to !== from && isCut(from, to));
      return [from.name, unreachable.map(dropTrafficOf)];
    });
    await impose(Object.fromEntries(plan));
    return `${replica.name} is cut off.`;
  }

  async reconnect(): Promise<string> {
    await this.#context.impose({});
    return 'The cuts of this page have ended.';
  }

  /** Whether the replica responds, and has noticed that it reaches no other. */
  async isAlone(replica: RunningInstance): Promise<boolean> {
    return (await this.#viewOf(replica)).length === 1;
  }

  /** Resolves to the addresses of the replicas that it reaches, and that are no part of the topology. */
  async strangersInViewOf(replica: RunningInstance): Promise<string[]> {
    const known = this.replicas.map(peerOf);
    return (await this.#viewOf(replica)).filter((address) => !known.includes(address));
  }

  /** Resolves to undefined if the replica does not respond. */
  async stateOf(replica: RunningInstance): Promise<ReplicaState | undefined> {
    const [key, applied] = await Promise.all([
      this.#context.read<KeyVersionResponse>(replica, `/_holdfast/version?key=${experimentKey}`),
      this.#context.read<VectorResponse>(replica, '/_holdfast/vector'),
    ]);
    if (key === undefined || applied === undefined) return undefined;

    if (key.version !== null) this.writes.learnValue(key.version, key.version.value ?? 'nothing');
    const realVector = applied.vector;
    return {
      value: key.version?.value ?? 'nothing',
      write: key.version,
      vector: this.writes.countsIn(realVector),
      realVector,
    };
  }

  states(): Promise<(ReplicaState | undefined)[]> {
    return Promise.all(this.replicas.map((replica) => this.stateOf(replica)));
  }

  async #viewOf(replica: RunningInstance): Promise<string[]> {
    return (await this.#context.read<{ view: string[] }>(replica, '/view'))?.view ?? [];
  }
}

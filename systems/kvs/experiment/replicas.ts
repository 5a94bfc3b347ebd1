import type { Fault } from 'holdfast/host';
import type { ExperimentContext, PictureBox, PictureLink, RunningInstance } from 'holdfast/topology';
import { experimentKey } from './client.ts';

const peerOf = ({ address }: RunningInstance): string => new URL(address).host;

/** Reads the replicas, and cuts the links between them. */
export class ReplicaNetwork {
  readonly replicas: readonly RunningInstance[];
  readonly #context: ExperimentContext;

  constructor(context: ExperimentContext) {
    this.replicas = context.instancesOf('kvs');
    this.#context = context;
  }

  async cutOff(replica: RunningInstance): Promise<string> {
    const others = this.replicas.filter((each) => each !== replica);
    const dropTrafficOf = (peer: RunningInstance): Fault => ({
      kind: 'network',
      peer: peerOf(peer),
      drop: true,
    });

    await this.#context.impose({
      [replica.name]: others.map(dropTrafficOf),
      ...Object.fromEntries(others.map(({ name }) => [name, [dropTrafficOf(replica)]])),
    });
    return `${replica.name} is cut off.`;
  }

  /** Throws unless all links of the replica are cut. */
  requireCutOff({ name }: RunningInstance): void {
    const isLinked = this.links().some(({ from, to, fault }) => [from, to].includes(name) && !fault);
    if (isLinked) throw new Error(`${name} is connected. Go on from "Cut ${name} off".`);
  }

  /** Resolves to a sentence once all replicas hold the same value. */
  async reconnect(): Promise<string> {
    await this.#context.impose({});
    return this.#context.waitFor('the replicas to agree', async () => {
      const values = await Promise.all(this.replicas.map((each) => this.#valueAt(each)));
      const agree = values[0] !== undefined && new Set(values).size === 1;
      return agree && `All ${values.length} replicas hold ${values[0]}.`;
    });
  }

  links(): PictureLink[] {
    const isCut = (from: RunningInstance, to: RunningInstance): boolean | undefined =>
      this.#context.faults[from.name]?.some(
        (fault) => fault.kind === 'network' && fault.peer === peerOf(to),
      );

    return this.replicas.flatMap((from, index) =>
      this.replicas
        .slice(index + 1)
        .map((to) => ({ from: from.name, to: to.name, fault: isCut(from, to) ? 'cut' : undefined })),
    );
  }

  async boxOf(replica: RunningInstance): Promise<PictureBox> {
    const [value, applied] = await Promise.all([
      this.#valueAt(replica),
      this.#context.readMetric(replica, 'holdfast_store_applied'),
    ]);
    if (value === undefined) return { name: replica.name };

    // A replica that has lost its disk writes under a new incarnation. The picture adds them up.
    const recordsFrom = (writer: RunningInstance): number =>
      applied
        .filter(({ labels }) => labels.holdfast_peer === peerOf(writer))
        .reduce((sum, reading) => sum + reading.value, 0);
    return { name: replica.name, facts: { value, vector: this.replicas.map(recordsFrom).map(String) } };
  }

  /** Resolves to the value's JSON, or to undefined if the replica does not respond. */
  async #valueAt(replica: RunningInstance): Promise<string | undefined> {
    const path = `/_holdfast/version?key=${experimentKey}`;
    const response = await this.#context.read<{ version: { value?: string } | null }>(replica, path);
    return response && (response.version?.value ?? 'nothing');
  }
}

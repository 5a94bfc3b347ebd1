/**
 * Checks the replicas of a causal store from inside while they run. It receives each applied record and
 * collected tombstone, and their states from time to time. It checks the store's invariants:
 *
 * - A dot (an origin and a sequence number) names the same record everywhere, and each origin's records are
 *   applied in sequence, without gaps.
 * - No record is applied before the records that it depends on.
 * - Replicas with equal version vectors have equal states.
 * - A deleted key never comes back: once its tombstone is collected, a replica that has applied the delete
 *   has no older version of the key.
 *
 * It shares no code with the store: what it needs of the store is passed in.
 */
export interface CausalRecordId {
  readonly origin: string;
  readonly sequence: number;
}

export interface RecordVersion extends CausalRecordId {
  readonly stamp: number;
}

export interface AppliedRecord extends CausalRecordId {
  readonly dependencies: readonly CausalRecordId[];
  /** The record's whole content. Two records with the same dot must have the same content. */
  readonly content: string;
}

export interface Tombstone extends CausalRecordId {
  readonly key: string;
  readonly version: RecordVersion;
}

/** The part of a replica's state that is checked. */
export interface ReplicaState {
  readonly name: string;
  readonly applied: ReadonlyMap<string, number>;
  covers(dot: CausalRecordId): boolean;
  /** The version of a key's value; undefined when it has none. */
  version(key: string): RecordVersion | undefined;
  /** A hash of all keys, values and versions. It is called only when the vectors are equal. */
  hash(): string;
}

export class ReplicasChecker {
  readonly #contents = new Map<string, string>();
  readonly #forgotten = new Map<string, Tombstone>();
  #problem: string | undefined;

  /** One sentence about the first violation, or undefined if there was none. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Checks a record that a replica is about to apply. */
  applying(replica: string, record: AppliedRecord, state: Pick<ReplicaState, 'applied' | 'covers'>): void {
    const name = dotName(record);
    const before = state.applied.get(record.origin) ?? 0;
    if (before !== record.sequence - 1) {
      this.#broken(`${replica} applies ${name} behind ${before}`);
    }

    for (const dot of record.dependencies) {
      if (!state.covers(dot))
        this.#broken(`${replica} applies ${name} without ${dotName(dot)}, which it needs`);
    }

    const content = this.#contents.get(name);
    if (content === undefined) this.#contents.set(name, record.content);
    else if (content !== record.content) {
      this.#broken(`${name} is ${record.content} at ${replica}, and was ${content}`);
    }
  }

  /** Records that a replica has collected a tombstone. */
  forgotten(tombstone: Tombstone): void {
    const known = this.#forgotten.get(tombstone.key);
    if (known === undefined || compare(tombstone.version, known.version) > 0) {
      this.#forgotten.set(tombstone.key, tombstone);
    }
  }

  /** Checks the current states of the replicas. */
  look(replicas: readonly ReplicaState[]): void {
    const byVector = new Map<string, ReplicaState>();
    for (const replica of replicas) {
      this.#lookAt(replica);
      const vector = vectorName(replica.applied);
      const other = byVector.get(vector);
      if (other === undefined) byVector.set(vector, replica);
      else if (other.hash() !== replica.hash()) {
        this.#broken(`${other.name} and ${replica.name} have applied the same and hold different things`);
      }
    }
  }

  #lookAt(replica: ReplicaState): void {
    for (const tombstone of this.#forgotten.values()) {
      if (!replica.covers(tombstone)) continue;
      const version = replica.version(tombstone.key);
      if (version === undefined || compare(version, tombstone.version) >= 0) continue;
      const what = `${tombstone.key}, which ${dotName(tombstone)} deleted`;
      this.#broken(`${replica.name} has ${what}, again as of ${dotName(version)}`);
    }
  }

  #broken(problem: string): void {
    this.#problem ??= problem;
  }
}

function dotName({ origin, sequence }: CausalRecordId): string {
  return `${origin}:${sequence}`;
}

function vectorName(vector: ReadonlyMap<string, number>): string {
  return [...vector]
    .map(([origin, sequence]) => `${origin}:${sequence}`)
    .sort()
    .join(' ');
}

/** Orders versions by timestamp, and then by record id (origin and sequence). */
function compare(one: RecordVersion, two: RecordVersion): number {
  if (one.stamp !== two.stamp) return one.stamp - two.stamp;
  if (one.origin !== two.origin) return one.origin < two.origin ? -1 : 1;
  return one.sequence - two.sequence;
}

import { decodeToken, type KeyVersion } from 'holdfast/causal-store';

/** For each incarnation of a replica, the number of its records that are included. */
export type RealVector = Readonly<Record<string, number>>;

interface Write {
  /** The position of the replica that accepted it. */
  readonly writer: number;
  readonly origin: string;
  readonly sequence: number;
}

export type WriteId = Pick<KeyVersion, 'life' | 'sequence'>;

/** Returns the entries that a client's causal metadata names. */
export function vectorOfToken(token: string): RealVector {
  const ids = decodeToken(token, 0);
  return ids === 'unknown' ? {} : Object.fromEntries(ids.map(({ origin, sequence }) => [origin, sequence]));
}

/**
 * The writes of one experiment. A real vector also counts bookkeeping and the writes of other clients, so the
 * picture counts only which of these writes it covers.
 */
export class ExperimentWrites {
  readonly #replicaCount: number;
  readonly #writes: Write[] = [];
  /** The message record has no values, so a replay looks them up here. */
  readonly #values = new Map<string, string>();

  constructor(replicaCount: number) {
    this.#replicaCount = replicaCount;
  }

  /** The token in the response to a write names exactly that write. */
  add(writer: number, token: string, value: string): void {
    for (const [origin, sequence] of Object.entries(vectorOfToken(token))) {
      this.#writes.push({ writer, origin, sequence });
      this.learnValue({ life: origin, sequence }, JSON.stringify(value));
    }
  }

  learnValue({ life, sequence }: WriteId, json: string): void {
    this.#values.set(`${life} ${sequence}`, json);
  }

  /** Returns the JSON of a write's value, if this page has made or read that write. */
  valueSetBy({ life, sequence }: WriteId): string | undefined {
    return this.#values.get(`${life} ${sequence}`);
  }

  /** For each replica, the number of its writes that any of the vectors covers. */
  countsIn(...vectors: readonly RealVector[]): number[] {
    const covered = this.#writes.filter(({ origin, sequence }) =>
      vectors.some((vector) => includesWrite(vector, { life: origin, sequence })),
    );
    return Array.from({ length: this.#replicaCount }, (_, index) => {
      return covered.filter(({ writer }) => writer === index).length;
    });
  }
}

export const includesWrite = (vector: RealVector, { life, sequence }: WriteId): boolean =>
  (vector[life] ?? 0) >= sequence;

/** The positions at which a client has seen more than a replica has. Any of them makes the replica refuse. */
export function positionsAhead(client: readonly number[], replica: readonly number[]): number[] {
  return client.flatMap((count, index) => (count > (replica[index] ?? 0) ? index : []));
}

export const formatVector = (counts: readonly number[]): string => `[${counts.join(',')}]`;

export function formatRealVector(vector: RealVector): string {
  const entries = Object.entries(vector).toSorted(([a], [b]) => a.localeCompare(b));
  return entries.map(([origin, sequence]) => `${origin.slice(0, 4)}: ${sequence}`).join(', ') || 'empty';
}

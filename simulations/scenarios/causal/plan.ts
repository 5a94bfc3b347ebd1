import type { CausalStoreOptions } from 'holdfast/causal-store';
import type { Prng } from 'holdfast/std';

const operatorActions = ['add', 'remove', 'remove-unreachable', 'start-new', 'start-copy', 'move'] as const;

export type OperatorAction = (typeof operatorActions)[number];

/** The parameters of one run. */
export interface CausalScenarioParameters {
  readonly replicas: readonly string[];
  readonly sessions: number;
  readonly keys: readonly string[];
  /** How often a put has a new key. Later requests use those keys as often. */
  readonly freshKeyChance: number;
  /** The number of puts and of deletes in ten requests. The rest are gets. */
  readonly puts: number;
  readonly deletes: number;
  /** Mean time between two requests of a session. */
  readonly thinkMs: number;
  /** How often a session moves to another replica. */
  readonly moveChance: number;
  /** The maximum number of durable copies that a write requests. */
  readonly copiesMax: number;
  /** The kinds of action that the operator takes in this run, and the mean time between two. */
  readonly actions: readonly OperatorAction[];
  readonly actionEveryMs: number;
  /** Mean time between power cuts of all replicas at once; 0 for none. */
  readonly blackoutEveryMs: number;
  /** Small buffers fill up occasionally, which causes snapshots for lagging peers and dropped records. */
  readonly buffers: CausalStoreOptions['buffers'];
}

export function randomCausalScenarioParameters(prng: Prng): CausalScenarioParameters {
  const size = 2 + prng.below(prng.chance(0.15) ? 8 : 3);
  const keys = 1 + prng.below(prng.chance(0.5) ? 2 : 8);
  return {
    replicas: Array.from({ length: size }, (_, index) => `r${index + 1}`),
    sessions: 2 + prng.below(5),
    keys: Array.from({ length: keys }, (_, index) => `k${index + 1}`),
    freshKeyChance: [0, 0.3, 0.9][prng.below(3)] ?? 0,
    puts: 2 + prng.below(4),
    deletes: prng.below(4),
    thinkMs: [20, 100, 500][prng.below(3)] ?? 100,
    moveChance: [0.02, 0.3, 1][prng.below(3)] ?? 0.3,
    copiesMax: 1 + prng.below(2),
    actions: prng.chance(0.6) ? operatorActions.filter(() => prng.chance(0.4)) : [],
    actionEveryMs: 1_000 + prng.below(4_000),
    blackoutEveryMs: prng.chance(0.15) ? 1_000 + prng.below(5_000) : 0,
    buffers: prng.chance(0.5) ? drawBuffers(prng) : {},
  };
}

function drawBuffers(prng: Prng): CausalScenarioParameters['buffers'] {
  const most = prng.chance(0.5) ? 4 : 40;
  return {
    logRecordsMax: 1 + prng.below(most),
    heldRecordsMax: 1 + prng.below(most),
    batchBytesMax: 1 + prng.below(10 * most),
    scanEntriesPerTurn: 1 + prng.below(4),
    scanRestMax: prng.below(3),
    journalBytesMin: 1_000 * (1 + prng.below(most)),
  };
}

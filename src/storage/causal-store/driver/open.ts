import type { Host } from '../../../foundation/host/index.ts';
import {
  checkOptions,
  ignore,
  type KnownOptions,
  MalformedBytes,
  type Observe,
} from '../../../foundation/std/index.ts';
import { type HandleTraced, MessageTraces } from '../../../network/link/index.ts';
import {
  type Damage,
  type Journal,
  type JournalEvent,
  makesRoom,
  openJournal,
  type Replay,
} from '../../journal/index.ts';
import type { RecoveredState } from '../core/durable/ledger.ts';
import type { ReplicaHooks, ReplicaOptions } from '../core/options.ts';
import { JournalReplay } from '../core/replay.ts';
import { CausalReplicaCore } from '../core/replica.ts';
import { type BufferLimits, limits } from '../limits.ts';
import { problemOfStoreName } from './name.ts';
import type { StoreEvent } from './results.ts';
import { CausalStore } from './store.ts';

export interface CausalStoreOptions {
  readonly host: Host;
  /** This replica's address, `host:port`. */
  readonly address: string;
  /** All replicas including this one, in any order. Omit it for a standalone store. */
  readonly members?: readonly string[] | undefined;
  /**
   * Keeps unrelated stores apart: a peer with another name is refused, and one without a name is accepted.
   * It has 1 to 63 letters, digits, ids, dashes and underscores. It is not stored.
   */
  readonly name?: string | undefined;
  /** The journal's folder. If undefined, nothing outlives the process. */
  readonly folder: string | undefined;
  /** Authenticates peers. Without it, any process that can connect is trusted. */
  readonly clusterKey?: string | undefined;
  /** The shard group; 0 by default. */
  readonly group?: number | undefined;
  readonly causalWaitMs?: number | undefined;
  readonly antiEntropyMs?: number | undefined;
  /** A `put` that would grow the store beyond this size is refused. There is no quota by default. */
  readonly quotaBytes?: number | undefined;
  readonly segmentBytes?: number | undefined;
  /** Buffer and batch sizes; `limits` by default. */
  readonly buffers?: Partial<BufferLimits> | undefined;
  /** Called when the journal has failed permanently. The process must exit. */
  readonly fatal: (message: string) => void;
  readonly observe?: Observe<StoreEvent | JournalEvent> | undefined;
  /** Adds a span to a write's trace when the write is replicated to this replica. */
  readonly handleTraced?: HandleTraced | undefined;
  /** Hooks for tests. */
  readonly watch?: ReplicaHooks | undefined;
}

export type OpenedStore =
  | {
      readonly ok: true;
      readonly store: CausalStore;
      /** The unreadable parts of the journal. Peers restore them if they can. */
      readonly damage: readonly Damage[];
    }
  | { readonly ok: false; readonly message: string };

const causalStoreOptions: KnownOptions<CausalStoreOptions> = {
  host: true,
  address: true,
  members: true,
  name: true,
  folder: true,
  clusterKey: true,
  group: true,
  causalWaitMs: true,
  antiEntropyMs: true,
  quotaBytes: true,
  segmentBytes: true,
  buffers: true,
  fatal: true,
  observe: true,
  handleTraced: true,
  watch: true,
};

/** Opens a replica: replays its journal, then starts it. `done` is called once, asynchronously. */
export function openCausalStore(options: CausalStoreOptions, done: (opened: OpenedStore) => void): void {
  checkOptions('openCausalStore', options, causalStoreOptions);
  const { host, folder, observe = ignore } = options;
  const nameProblem = problemOfStoreName(options.name);
  if (nameProblem !== undefined) {
    host.clock.setTimer(0, () => done({ ok: false, message: nameProblem }));
    return;
  }

  const replicaOptions = replicaOptionsOf(options);
  const replaying = new Replaying(replicaOptions.group);
  const start = (journal: Journal | undefined, damage: readonly Damage[]): CausalStore => {
    const store = startStore(options, replicaOptions, replaying, journal);
    done({ ok: true, store, damage });
    return store;
  };
  if (folder === undefined) {
    host.clock.setTimer(0, () => start(undefined, []));
    return;
  }

  let store: CausalStore | undefined;
  const journalOptions = {
    disk: host.disk,
    clock: host.clock,
    folder: `${folder}/journal`,
    // Damaged records are dropped. The peers have most of them, and send them again.
    onDamage: 'truncate' as const,
    fatal: (failure: { readonly message: string }) => options.fatal(failure.message),
    isOnlyCopy: () => store?.members === 1,
    segmentBytes: options.segmentBytes,
    observe: (event: JournalEvent) => {
      if (makesRoom(event)) store?.journalMoved();
      if (event.type === 'deleted') store?.journalDeleted();
      observe(event);
    },
  };
  openJournal(journalOptions, replaying, (outcome) => {
    if (!outcome.ok) {
      done({ ok: false, message: outcome.failure.message });
      return;
    }
    const message = whyNot(replaying, folder);
    if (message === undefined) {
      store = start(outcome.journal, outcome.recovered.damage);
    } else {
      outcome.journal.close(() => done({ ok: false, message }));
    }
  });
}

function startStore(
  options: CausalStoreOptions,
  replicaOptions: ReplicaOptions,
  { replay, snapshotBytes }: Replaying,
  journal: Journal | undefined,
): CausalStore {
  const { host, address, name, members = [], folder, clusterKey, observe = ignore } = options;
  const replica = new CausalReplicaCore(replicaOptions, replay);
  const store = new CausalStore({
    host,
    replica,
    journal,
    snapshotBytes,
    folder,
    quarantines: replay.quarantines,
    address,
    name,
    session: replicaOptions.newId(),
    clusterKey,
    traces: new MessageTraces('store copy', options.handleTraced),
    hasPeers: members.length > 0,
    observe,
  });
  store.start();

  const { startsMax, startsWarn } = limits;
  const starts = startsOf(replica.ledger);
  if (starts >= startsWarn) observe({ type: 'many-starts', starts, startsMax });
  return store;
}

function replicaOptionsOf(options: CausalStoreOptions): ReplicaOptions {
  const { host, address, members: initialMembers = [], watch } = options;
  const { group = 0, causalWaitMs = limits.causalWaitMs, antiEntropyMs = limits.antiEntropyMs } = options;
  const seed = host.random.u32();
  const newId = (): string => Buffer.from(host.random.bytes(8)).toString('hex');
  const buffers = { ...limits, ...options.buffers };
  return {
    address,
    initialMembers,
    group,
    causalWaitMs,
    antiEntropyMs,
    quotaBytes: options.quotaBytes,
    seed,
    newId,
    watch,
    buffers,
  };
}

/**
 * Returns the problem, if any, that prevents the replica from starting after its journal has been replayed.
 */
function whyNot({ unreadable, replay }: Replaying, folder: string): string | undefined {
  if (unreadable !== undefined) {
    return `The journal in ${folder} cannot be read by this version: ${unreadable}`;
  }
  const starts = startsOf(replay);
  if (starts < limits.startsMax) return undefined;
  return (
    `The store in ${folder} was started ${starts} times, all its replicas together, and cannot be started ` +
    'again: copy its keys into a new one, from a replica that still runs.'
  );
}

/**
 * Counts how often all replicas together have started, as far as this replica knows. Each start has added an
 * entry to the version vector.
 */
function startsOf({ state }: RecoveredState): number {
  return state.applied.size;
}

/** Replays the journal. The checksums have passed; this step validates the contents. */
class Replaying implements Replay {
  readonly replay: JournalReplay;
  /** The problem with the first invalid entry. Everything after it is ignored. */
  unreadable: string | undefined;
  /** Size of the snapshot that the journal starts from. */
  snapshotBytes = 0;

  constructor(group: number) {
    this.replay = new JournalReplay(group);
  }

  snapshot(chunk: Uint8Array): void {
    this.snapshotBytes += chunk.byteLength;
    this.#read(() => this.replay.snapshotChunk(chunk));
  }

  record(bytes: Uint8Array): void {
    this.#read(() => this.replay.entry(bytes));
  }

  #read(read: () => void): void {
    if (this.unreadable !== undefined) return;
    try {
      read();
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.unreadable = error.message;
    }
  }
}

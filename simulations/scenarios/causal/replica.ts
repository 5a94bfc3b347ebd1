import type { CausalStore, CausalStoreOptions, openCausalStore } from 'holdfast/causal-store';
import type { Host } from 'holdfast/host';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import { versionOf, type Write } from '../../../src/storage/causal-store/index.ts';
import type { ReplicaState, ReplicasChecker } from '../../../src/verification/checkers/index.ts';
import { TraceHash } from '../../../src/verification/simulator/index.ts';
import { removeFilesInFolder } from './files.ts';

export const causalReplicaPort = 8090;

const folder = '/data';

/** A replica whose disk fails is started again after a while, as a supervisor would. */
const retryMs = 500;

export interface SimulatedCausalReplicaOptions {
  readonly simulation: Simulation;
  readonly machine: SimulatedHost;
  readonly list: readonly string[];
  readonly checker: ReplicasChecker;
  readonly open: typeof openCausalStore;
  readonly buffers: CausalStoreOptions['buffers'];
  /** Whether this run slows the disks down. */
  readonly hasSlowDisk: boolean;
  /** Called with each write that this disk holds. `before` is the vector before a new local write. */
  readonly onWrite: (
    write: Write,
    by: SimulatedCausalReplica,
    before?: ReadonlyMap<string, number>,
  ) => void;
  readonly onCollected: (tombstone: Write, members: readonly string[]) => void;
}

/** One replica of the store on its machine, across all its incarnations. */
export class SimulatedCausalReplica {
  readonly name: string;
  readonly machine: SimulatedHost;
  readonly hasSlowDisk: boolean;
  /** The members that it is given at its next start. */
  configured: readonly string[];
  readonly #options: SimulatedCausalReplicaOptions;
  #store: CausalStore | undefined;
  /** The corruption that the replica has reported in its journal files. */
  readonly #found: { readonly file: string; readonly atMs: number }[] = [];
  readonly #firstStartMs: number;
  #port = causalReplicaPort;
  startCount = 0;

  constructor(options: SimulatedCausalReplicaOptions) {
    this.#options = options;
    this.name = options.machine.name;
    this.machine = options.machine;
    this.hasSlowDisk = options.hasSlowDisk;
    this.configured = options.list;
    this.#firstStartMs = options.simulation.nowMs;
    options.machine.boot((host) => {
      this.#store = undefined;
      this.startCount++;
      this.#run(host);
    });
  }

  get address(): string {
    return `${this.name}:${this.#port}`;
  }

  /** Undefined while the replica is down or still replaying its journal. */
  get store(): CausalStore | undefined {
    return this.#options.machine.up ? this.#store : undefined;
  }

  /** Like `store`, but also undefined while the replica is paused, since it responds to no request then. */
  get answering(): CausalStore | undefined {
    return this.#options.machine.paused ? undefined : this.store;
  }

  /** Whether the replica has been healthy for this long, and so must respond to every request. */
  isWellSince(ms: number): boolean {
    return this.#options.machine.ailedMs <= ms && this.#firstStartMs <= ms;
  }

  /**
   * Whether the disk may have lost data that was durable at `durableMs`: it was replaced by an older copy or
   * an empty disk, or the replica found corruption at start-up in a file that had bit rot.
   */
  mayHaveLost(durableMs: number): boolean {
    return this.#options.machine.damages.some((damage) => {
      if (damage.kind === 'replaced') return damage.sinceMs < durableMs && durableMs <= damage.atMs;
      const isIt = (each: { file: string; atMs: number }): boolean =>
        damage.path.endsWith(`/${each.file}`) && each.atMs >= damage.atMs && each.atMs >= durableMs;
      return this.#found.some(isIt);
    });
  }

  /** Whether this replica is connected to the other's running process. */
  hasHeardFrom(other: SimulatedCausalReplica): boolean {
    const peer = this.store?.replica.parts.peers.get(other.address);
    const greeting = peer?.handshake.greeting;
    return peer?.connection.isUp === true && greeting !== undefined && greeting.origin === other.#origin;
  }

  moveToAnotherPort(): void {
    this.machine.crash('process');
    this.#port++;
    this.machine.restart();
  }

  copyDiskOf(original: SimulatedCausalReplica): void {
    this.machine.crash('power');
    this.machine.replaceDisk(original.machine.diskImage());
    this.machine.restart();
  }

  /** While the journal is replayed, the configured members stand in for the stored ones. */
  get #memberAddresses(): readonly string[] {
    const members = this.store?.replica.ledger.state.members.present();
    return members?.map(({ address }) => address) ?? this.configured;
  }

  get #origin(): string | undefined {
    return this.store?.replica.ledger.own.origin;
  }

  state(): ReplicaState | undefined {
    const state = this.store?.replica.ledger.state;
    if (state === undefined) return undefined;
    return {
      name: this.name,
      applied: state.applied,
      covers: (dot) => state.covers(dot),
      version: (key) => {
        const write = state.table.get(key);
        return write?.value === undefined ? undefined : versionOf(write);
      },
      hash: () => hashOf(state.table.writes()),
    };
  }

  #run(host: Host): void {
    const { simulation, machine, checker, open, buffers, onWrite, onCollected } = this.#options;
    const { name } = this;
    open(
      {
        host,
        address: this.address,
        members: this.configured,
        folder,
        segmentBytes: 32 * 1024,
        buffers,
        fatal: (message) => {
          simulation.note(name, 'fatal', message);
          // Defer the crash, since crashing inside the host's own event would let the rest of that event run.
          simulation.after(0, () => machine.crash('process'));
          simulation.after(retryMs, () => {
            if (!machine.up) machine.restart();
          });
        },
        observe: (event) => {
          if (event.type === 'committed') return;
          if (event.type === 'damage') {
            this.#found.push({ file: event.damage.file, atMs: simulation.nowMs });
          }
          simulation.note(name, event.type, JSON.stringify(event));
        },
        watch: {
          applying: (record, state) => {
            if (record.kind === 'write')
              onWrite(record, this, record.origin === this.#origin ? state.applied : undefined);
            const { origin, sequence, dependencies } = record;
            checker.applying(name, { origin, sequence, dependencies, content: contentOf(record) }, state);
          },
          collected: (tombstone) => {
            // A start can collect a recovered delete before the writes are reported below.
            if (this.#store === undefined) onWrite(tombstone, this);
            onCollected(tombstone, this.#memberAddresses);
          },
          stepped: (replica) => replica.assertInvariants(),
        },
      },
      (opened) => {
        if (!opened.ok) {
          simulation.note(name, 'not-opened', opened.message);
          const again = (): void => void host.clock.setTimer(retryMs, () => this.#run(host));
          // A corrupt snapshot cannot be rebuilt from this disk, so the journal is removed, as the error
          // message advises the operator.
          if (opened.message.includes('is damaged'))
            removeFilesInFolder(host.disk, `${folder}/journal`, again);
          else again();
          return;
        }
        this.#store = opened.store;
        // Report all recovered writes, because `onWrite` never saw those that were durable but not yet
        // applied when the last incarnation ended.
        for (const write of opened.store.replica.ledger.state.table.writes()) onWrite(write, this);
        listen(host, opened.store, this.#port);
      },
    );
  }
}

function listen(host: Host, store: CausalStore, port: number): void {
  host.network.listen(
    { host: '0.0.0.0', port },
    (connection) => store.accept(connection),
    (outcome) => {
      if (!outcome.ok) host.clock.setTimer(retryMs, () => listen(host, store, port));
    },
  );
}

/** Describes a record, whatever the order of its fields. */
function contentOf(record: object): string {
  return JSON.stringify(Object.entries(record).sort((one, other) => (one[0] < other[0] ? -1 : 1)));
}

/** Hashes the keys and their winning writes. Tombstones are omitted, since they may be collected. */
function hashOf(
  writes: Iterable<Parameters<typeof versionOf>[0] & { key: string; value: string | undefined }>,
): string {
  const lines: string[] = [];
  for (const write of writes) {
    if (write.value === undefined) continue;
    const { stamp, origin, sequence } = versionOf(write);
    lines.push(`${write.key}=${write.value} ${stamp} ${origin}:${sequence}`);
  }
  const hash = new TraceHash();
  hash.bytes(Buffer.from(lines.sort().join('\n')));
  return hash.hex();
}

import type { Host } from 'holdfast/host';
import type {
  Member,
  openReplicatedLog,
  ReplicatedLog,
  ReplicatedLogOptions,
} from 'holdfast/replicated-log';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import { assert } from 'holdfast/std';
import type { WatchApplied } from '../../../src/storage/replicated-log/index.ts';
import { peerPort } from './group-replica.ts';
import { AppendListStateMachine } from './machine.ts';
import { RestoreLimit } from './restore-limit.ts';

export function raftMemberOf(id: number): Member {
  return { id, address: `n${id}:${peerPort}` };
}

/** The delay before restarting a replica that cannot open its disk or has exited, as a supervisor would. */
const retryMs = 500;

export interface SimulatedRaftReplicaOptions {
  readonly simulation: Simulation;
  readonly machine: SimulatedHost;
  readonly id: number;
  readonly members: readonly Member[];
  readonly isInService: boolean;
  readonly open: typeof openReplicatedLog;
  readonly buffers: ReplicatedLogOptions['buffers'];
  readonly recallPatienceMs: number | undefined;
  /** Whether the folder is named after the id, as in a service. */
  readonly hasNumberedFolder: boolean;
  readonly applied: (id: number, ...what: Parameters<WatchApplied>) => void;
  readonly leads: (id: number, term: number) => void;
}

/** One replica of the log on its machine, across all its incarnations. */
export class SimulatedRaftReplica {
  readonly id: number;
  readonly name: string;
  readonly machine: SimulatedHost;
  /** The members that it is given at its next start. */
  configured: readonly Member[];
  isInService: boolean;
  /** Is added to every id at the next start, as by an operator's mistake. */
  idShift = 0;
  readonly #options: SimulatedRaftReplicaOptions;
  readonly #restoreLimit = new RestoreLimit();
  #log: ReplicatedLog | undefined;
  #list = new AppendListStateMachine();

  constructor(options: SimulatedRaftReplicaOptions) {
    this.#options = options;
    this.id = options.id;
    this.name = options.machine.name;
    this.machine = options.machine;
    this.configured = options.members;
    this.isInService = options.isInService;
    options.machine.boot((host) => {
      this.#log = undefined;
      if (this.isInService) this.#run(host);
    });
  }

  /** Undefined while the replica is down or still replaying its journal. */
  get log(): ReplicatedLog | undefined {
    return this.#options.machine.up ? this.#log : undefined;
  }

  /** Like `log`, but also undefined while the replica is paused, since it responds to no request then. */
  get answering(): ReplicatedLog | undefined {
    return this.#options.machine.paused ? undefined : this.log;
  }

  get texts(): readonly string[] {
    return this.#list.texts;
  }

  /** Ends the run if this replica has reached the limit on replaced disks. */
  checkRestoreLimit(): void {
    this.#restoreLimit.check(this.log?.replica, this.#options.machine.damages.length);
  }

  /** A replica that takes its intact disk for an old copy cannot start while a minority is down. */
  #checkMayBeOldCopy(): void {
    const wasSetBack = this.machine.damages.some((damage) => damage.kind === 'rot' || damage.sinceMs > 0);
    assert(wasSetBack, 'only a damaged or restored disk is taken for an old copy');
  }

  #run(host: Host): void {
    const { simulation, machine, open, buffers, applied, leads, hasNumberedFolder } = this.#options;
    const { name, idShift } = this;
    const id = this.id + idShift;
    this.#list = new AppendListStateMachine();
    open(
      {
        host,
        id,
        members: this.configured.map((member) => ({ ...member, id: member.id + idShift })),
        folder: hasNumberedFolder ? `/data/replica-${id}` : '/data',
        machine: this.#list,
        segmentBytes: 32 * 1024,
        buffers,
        recallPatienceMs: this.#options.recallPatienceMs,
        fatal: (message) => {
          simulation.note(name, 'fatal', message);
          assert(!message.includes('leader lacks entry'), 'no leader contradicts an applied entry');
          // Defer the crash, since crashing inside the host's own event would let the rest of that event run.
          simulation.after(0, () => machine.crash('process'));
          simulation.after(retryMs, () => {
            if (!machine.up) machine.restart();
          });
        },
        observe: (event) => {
          if (event.type === 'committed' || event.type === 'progress') return;
          if (event.type === 'leader' && event.id === id) leads(id, event.term);
          simulation.note(name, event.type, JSON.stringify(event));
          if (event.type === 'doubt' && event.why === 'old-copy') this.#checkMayBeOldCopy();
        },
        watch: (index, term, command) => applied(id, index, term, command),
      },
      (opened) => {
        if (!opened.ok) {
          simulation.note(name, 'not-opened', opened.message);
          host.clock.setTimer(retryMs, () => this.#run(host));
          return;
        }
        this.#log = opened.log;
        listen(host, opened.log);
      },
    );
  }
}

function listen(host: Host, log: ReplicatedLog): void {
  host.network.listen(
    { host: '0.0.0.0', port: peerPort },
    (connection) => log.accept(connection),
    (outcome) => {
      if (!outcome.ok) host.clock.setTimer(retryMs, () => listen(host, log));
    },
  );
}

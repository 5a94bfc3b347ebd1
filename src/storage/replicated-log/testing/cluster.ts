import type { Host } from '../../../foundation/host/index.ts';
import { must } from '../../../foundation/std/index.ts';
import {
  createSimulation,
  type FaultProfile,
  type SimulatedHost,
  type Simulation,
} from '../../../verification/simulator/index.ts';
import type { Change, ChangeResult, ReadResult } from '../core/raft/effects.ts';
import type { Member } from '../core/raft/entry.ts';
import {
  type LogStatus,
  type OpenedLog,
  openReplicatedLog,
  type Proposed,
  type ReplicatedLog,
  type ReplicatedLogOptions,
} from '../index.ts';
import { ListStateMachine } from './list-machine.ts';

export interface ClusterOptions {
  readonly profile?: FaultProfile;
  /** Overrides the default options of every log. */
  readonly log?: Partial<ReplicatedLogOptions>;
}

/** An event that a replica reported. */
export interface ClusterEvent {
  readonly host: string;
  readonly type: string;
  readonly [detail: string]: unknown;
}

/** Replicas of a log on simulated hosts, linked over the simulated network: n1, n2 and so on. */
export class RaftTestCluster {
  readonly simulation: Simulation;
  readonly names: string[];
  readonly events: ClusterEvent[] = [];
  readonly statuses: LogStatus[] = [];
  /** The port on which replicas listen from their next start. */
  port = 8111;
  readonly #options: ClusterOptions;
  readonly #opened = new Map<string, OpenedLog>();
  readonly #changedOptions = new Map<string, Partial<ReplicatedLogOptions>>();
  readonly #lists = new Map<string, ListStateMachine>();

  constructor(size: number, options: ClusterOptions = {}) {
    this.#options = options;
    this.simulation = createSimulation({ seed: 1, profile: options.profile });
    this.names = Array.from({ length: size }, (_, index) => `n${index + 1}`);
    for (const name of this.names) this.boot(name);
  }

  /** Returns a cluster with a leader, which is the highest id because all replicas start together. */
  static ready(size: number, options?: ClusterOptions): RaftTestCluster {
    const cluster = new RaftTestCluster(size, options);
    cluster.until(() => cluster.isLeading(`n${size}`), 'the highest id leads');
    return cluster;
  }

  get members(): readonly Member[] {
    return this.#membersOf(this.names);
  }

  /** Opens a replica now and after every restart. */
  boot(name: string, options: Partial<ReplicatedLogOptions> = {}): void {
    if (!this.names.includes(name)) this.names.push(name);
    const names = [...this.names];
    this.host(name).boot((host) => {
      this.#run(name, host, { members: this.#membersOf(names), ...this.#options.log, ...options });
    });
  }

  host(name: string): SimulatedHost {
    return this.simulation.host(name);
  }

  log(name: string): ReplicatedLog {
    const opened = must(this.#opened.get(name), `${name}, opened`);
    if (!opened.ok) throw new Error(opened.message);
    return opened.log;
  }

  /** Returns why the replica failed to open, or undefined if it opened. */
  problem(name: string): string | undefined {
    this.until(() => this.#opened.has(name), `${name} is opened or not`);
    const opened = this.#opened.get(name);
    return opened?.ok === false ? opened.message : undefined;
  }

  texts(name: string): readonly string[] {
    return must(this.#lists.get(name), `the list of ${name}`).texts;
  }

  isLeading(name: string): boolean {
    return this.host(name).up && this.#opened.get(name)?.ok === true && this.log(name).status().isLeading;
  }

  leader(): string {
    this.until(() => this.names.some((name) => this.isLeading(name)), 'a replica leads');
    return must(
      this.names.find((name) => this.isLeading(name)),
      'the leader',
    );
  }

  crash(name: string): void {
    this.host(name).crash('power');
    this.#opened.delete(name);
  }

  restart(name: string): void {
    if (this.host(name).up) this.crash(name);
    this.host(name).restart();
  }

  /** Restarts a replica with other options, which it keeps from now on. */
  restartWith(name: string, options: Partial<ReplicatedLogOptions>): void {
    this.#changedOptions.set(name, options);
    this.restart(name);
  }

  until(condition: () => boolean, what: string, withinMs = 20_000): void {
    if (this.simulation.runUntil(condition, withinMs)) return;
    throw new Error(`Waited ${withinMs} ms of virtual time in vain: ${what}.`);
  }

  untilEqual(): void {
    const lists = (): Set<string> => new Set(this.names.map((name) => this.texts(name).join()));
    this.until(() => lists().size === 1, 'all lists are the same');
  }

  eventsOf(name: string, type: string): ClusterEvent[] {
    return this.events.filter((event) => event.host === name && event.type === type);
  }

  propose(name: string, text: string, request = ''): Proposed {
    return this.#ask((done) => this.log(name).propose(Buffer.from(text), done, request));
  }

  /** From now on, proposes a text at the leader at this interval, and counts those that are applied. */
  keepProposing(everyMs: number): { applied: number } {
    const load = { applied: 0 };
    const count = ({ kind }: Proposed): void => {
      if (kind === 'applied') load.applied++;
    };
    const propose = (): void => {
      const leader = this.names.find((name) => this.isLeading(name));
      if (leader !== undefined) this.log(leader).propose(Buffer.from('load'), count);
      this.simulation.after(everyMs, propose);
    };

    propose();
    return load;
  }

  read(name: string): ReadResult {
    return this.#ask((done) => this.log(name).read(done));
  }

  change(name: string, change: Change): ChangeResult {
    return this.#ask((done) => this.log(name).changeMembers(change, done));
  }

  #membersOf(names: readonly string[]): readonly Member[] {
    return names.map((name) => ({ id: idOf(name), address: `${name}:${this.port}` }));
  }

  #ask<Answer>(begin: (done: (answer: Answer) => void) => void): Answer {
    let answer: Answer | undefined;
    begin((given) => {
      answer = given;
    });
    this.until(() => answer !== undefined, 'an answer');
    return must(answer, 'the answer');
  }

  #run(name: string, host: Host, options: Partial<ReplicatedLogOptions>): void {
    const machine = new ListStateMachine();
    this.#lists.set(name, machine);
    this.#opened.delete(name);
    openReplicatedLog(
      {
        host,
        id: idOf(name),
        members: this.members,
        folder: '/data',
        machine,
        segmentBytes: 64 * 1024,
        fatal: (message) => {
          this.events.push({ host: name, type: 'fatal', message });
          this.simulation.after(0, () => this.host(name).crash('process'));
        },
        onStatus: (status) => this.statuses.push(status),
        observe: (event) => this.events.push({ host: name, ...event }),
        ...options,
        ...this.#changedOptions.get(name),
      },
      (opened) => {
        this.#opened.set(name, opened);
        if (!opened.ok) return;
        host.network.listen(
          { host: '0.0.0.0', port: this.port },
          (connection) => opened.log.accept(connection),
          () => {},
        );
      },
    );
  }
}

function idOf(name: string): number {
  return Number(name.slice(1));
}

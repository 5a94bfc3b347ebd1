import type { Host } from '../../../foundation/host/index.ts';
import { must } from '../../../foundation/std/index.ts';
import {
  createSimulation,
  type FaultProfile,
  type Partition,
  type SimulatedHost,
  type Simulation,
} from '../../../verification/simulator/index.ts';
import type { StoreRecord } from '../core/data/record.ts';
import {
  type CausalStore,
  type CausalStoreOptions,
  openCausalStore,
  type StoreResult,
  type ViewChangeResult,
} from '../index.ts';

export const replicaPort = 8090;

export interface ClusterOptions {
  readonly seed?: number;
  readonly profile?: FaultProfile;
  /** Overrides the default options of every store. */
  readonly store?: Partial<CausalStoreOptions>;
  /** The name of the store at each replica that has one. It is read at every start. */
  readonly storeNames?: Readonly<Record<string, string | undefined>>;
}

/** An event that a replica reported. */
export interface ClusterEvent {
  readonly atMs: number;
  readonly host: string;
  readonly type: string;
  readonly [detail: string]: unknown;
}

export function replicaAddressOf(name: string): string {
  return `${name}:${replicaPort}`;
}

/** Replicas of a store on simulated hosts, linked over the simulated network. */
export class CausalStoreTestCluster {
  readonly simulation: Simulation;
  readonly names: readonly string[];
  readonly events: ClusterEvent[] = [];
  /** Called with each record that a replica is about to apply. */
  onApplying: (host: string, record: StoreRecord) => void = () => {};
  readonly #options: ClusterOptions;
  readonly #stores = new Map<string, CausalStore>();
  readonly #ports = new Map<string, number>();

  constructor(size: number, options: ClusterOptions = {}) {
    const { seed = 1, profile } = options;
    this.#options = options;
    this.simulation = createSimulation({ seed, profile });
    this.names = Array.from({ length: size }, (_, index) => `r${index + 1}`);
    for (const name of this.names) this.boot(name);
  }

  /** Returns a cluster whose replicas are linked and in sync. */
  static ready(size: number, options: ClusterOptions = {}): CausalStoreTestCluster {
    const cluster = new CausalStoreTestCluster(size, options);
    cluster.until(() => cluster.names.every((name) => cluster.isUp(name)), 'all are up');
    const knowsAll = (name: string): boolean =>
      cluster.store(name).replica.ledger.state.applied.size === size;
    cluster.until(() => cluster.names.every(knowsAll), 'all know of each other');
    cluster.untilEqual();
    return cluster;
  }

  get nowMs(): number {
    return this.simulation.nowMs;
  }

  boot(name: string, members: readonly string[] = this.names): SimulatedHost {
    const machine = this.simulation.host(name);
    machine.boot((host) => this.#run(name, host, members));
    return machine;
  }

  store(name: string): CausalStore {
    return must(this.#stores.get(name), `the store of ${name}`);
  }

  host(name: string): SimulatedHost {
    return this.simulation.host(name);
  }

  isUp(name: string): boolean {
    return this.#stores.has(name) && this.host(name).up;
  }

  /** Cuts one replica off from all others. */
  isolate(name: string): Partition {
    const others = this.names.filter((other) => other !== name);
    return this.simulation.partition([name], others);
  }

  restart(name: string): void {
    this.#stores.delete(name);
    this.host(name).restart();
    this.until(() => this.isUp(name), `${name} is up again`);
  }

  /** Stops all replicas and restarts them on another port. */
  moveTo(otherPort: number, meanwhile: () => void = () => {}): void {
    for (const name of this.names) {
      this.#ports.set(name, otherPort);
      this.host(name).crash('power');
    }
    meanwhile();
    for (const name of this.names) {
      this.#stores.delete(name);
      this.host(name).restart();
    }
    this.until(() => this.names.every((name) => this.isUp(name)), 'all are up again');
  }

  /** Cuts one replica's power and restarts it on another port after `afterMs`. */
  move(name: string, otherPort: number, afterMs: number): void {
    this.host(name).crash('power');
    this.runFor(afterMs);
    this.#ports.set(name, otherPort);
    this.restart(name);
  }

  /** Sets the port on which a replica listens from its next start on. */
  setPort(name: string, port: number): void {
    this.#ports.set(name, port);
  }

  placeOf(name: string): string {
    return `${name}:${this.#ports.get(name) ?? replicaPort}`;
  }

  /** Runs until the condition holds, and fails if it does not within the given virtual time. */
  until(condition: () => boolean, what: string, withinMs = 20_000): void {
    if (!this.simulation.runUntil(condition, withinMs)) {
      throw new Error(`Waited ${withinMs} ms of virtual time in vain: ${what}.`);
    }
  }

  /** Runs until all replicas, or the given ones, have applied the same records and have no pending writes. */
  untilEqual(names: readonly string[] = this.names): void {
    this.until(() => new Set(names.map((name) => this.vectorOf(name))).size === 1, 'equal vectors');
  }

  runFor(ms: number): void {
    this.simulation.runFor(ms);
  }

  vectorOf(name: string): string {
    const { state } = this.store(name).replica.ledger;
    const entries = [...state.applied].map(([origin, sequence]) => `${origin}:${sequence}`);
    return entries.sort().join(' ');
  }

  tombstonesOf(name: string): number {
    return this.store(name).replica.ledger.state.table.tombstones;
  }

  eventsOf(name: string, type: string): ClusterEvent[] {
    return this.events.filter((event) => event.host === name && event.type === type);
  }

  put(name: string, key: string, value: unknown, token = '', copies?: number): StoreResult {
    const text = JSON.stringify(value);
    return this.#ask((done) => this.store(name).put({ key, value: text, token, copies }, done));
  }

  delete(name: string, key: string, token = ''): StoreResult {
    return this.#ask((done) => this.store(name).delete({ key, token }, done));
  }

  get(name: string, key: string, token = ''): StoreResult {
    return this.#ask((done) => this.store(name).get({ key, token }, done));
  }

  changeView(at: string, whom: string, present: boolean): ViewChangeResult {
    return this.#ask((done) => this.store(at).changeView(replicaAddressOf(whom), present, done));
  }

  #ask<Answer>(begin: (done: (answer: Answer) => void) => void): Answer {
    let answer: Answer | undefined;
    begin((given) => {
      answer = given;
    });
    this.until(() => answer !== undefined, 'an answer');
    return must(answer, 'the answer');
  }

  #run(name: string, host: Host, members: readonly string[]): void {
    this.#stores.delete(name);
    openCausalStore(
      {
        host,
        address: this.placeOf(name),
        members: members.map((member) => this.placeOf(member)),
        name: this.#options.storeNames?.[name],
        folder: '/data',
        segmentBytes: 64 * 1024,
        fatal: () => this.simulation.after(0, () => this.host(name).crash('process')),
        observe: (event) => {
          this.events.push({ atMs: this.nowMs, host: name, ...event });
          this.simulation.note(name, event.type, JSON.stringify(event));
        },
        watch: {
          applying: (record) => this.onApplying(name, record),
          collected: () => {},
          stepped: (replica) => replica.assertInvariants(),
        },
        ...this.#options.store,
      },
      (opened) => {
        if (!opened.ok) throw new Error(opened.message);
        const { store } = opened;
        this.#stores.set(name, store);
        listen(host, store, this.#ports.get(name) ?? replicaPort);
      },
    );
  }
}

function listen(host: Host, store: CausalStore, at: number): void {
  host.network.listen(
    { host: '0.0.0.0', port: at },
    (connection) => store.accept(connection),
    (outcome) => {
      if (!outcome.ok) host.clock.setTimer(100, () => listen(host, store, at));
    },
  );
}

/** Returns the token of a response that has one. */
export function causalTokenOf(answer: StoreResult): string {
  return 'token' in answer ? answer.token : '';
}

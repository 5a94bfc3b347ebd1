import type { DiscoveryView, Instance } from 'holdfast/calls';
import type { SimulatedHost, Simulation } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import {
  type Change,
  decodeFrame,
  type Position,
  SseParser,
  type WatchFrame,
} from '../../../src/network/registry/index.ts';
import { RegistryEpochHistory } from './history.ts';
import { HeartbeatTracker } from './silence.ts';
import type { WatchStreamObserver } from './transport.ts';

export const registeredServiceName = 'a';

/**
 * The minimum age of a stream before its watcher may drop a live instance: three keep-alive intervals of a
 * registry whose clock runs fast.
 */
const confirmMsMin = 5_500;

/** Checks the invariants at every step. `problem` is the first violation. */
export class RegistryInvariantChecks {
  problem: string | undefined;
  /**
   * The ground truth: each instance's current registration, by id. Withdrawn and dead instances are absent.
   */
  readonly truth = new Map<string, Instance>();
  readonly #simulation: Simulation;
  /** The latest incarnation of each instance, by id. */
  readonly #latest = new Map<string, string>();
  readonly #announced = new Map<string, Instance>();
  readonly #epochs = new Map<string, RegistryEpochHistory>();
  readonly #streams = new Map<string, number>();
  readonly #silences = new Map<string, HeartbeatTracker>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  look(): string | undefined {
    for (const silence of this.#silences.values()) silence.look();
    return this.problem;
  }

  announces(instance: Instance): void {
    const { id, incarnation } = instance;
    this.truth.set(id, instance);
    const latest = this.#latest.get(id) ?? '';
    if (incarnation > latest) this.#latest.set(id, incarnation);
    this.#announced.set(instance.incarnation, instance);
  }

  gone(instance: Instance): void {
    if (this.truth.get(instance.id)?.incarnation === instance.incarnation) this.truth.delete(instance.id);
  }

  registryStarted(host: SimulatedHost): HeartbeatTracker {
    const silence = this.#silences.get(host.name) ?? new HeartbeatTracker(this.#simulation, host);
    this.#silences.set(host.name, silence);
    silence.started();
    return silence;
  }

  changed(epoch: string, change: Change): void {
    const history = this.#epochs.get(epoch) ?? new RegistryEpochHistory();
    this.#epochs.set(epoch, history);
    this.#blame(`registry ${epoch}`, history.append(change));
    if (change.kind !== 'put') return;
    const { id, incarnation, host, port } = change.instance;
    const announced = this.#announced.get(incarnation);
    if (announced?.host === host && announced.port === port && announced.id === id) return;
    this.#blame(`registry ${epoch}`, `${id} is listed with what ${incarnation} never announced`);
  }

  /** Called when a registry starts streaming to a watcher. */
  streamBegins(registry: string, watcher: string): void {
    this.#streams.set(`${registry} ${watcher}`, this.#simulation.nowMs);
  }

  streamAgeMs(registry: string, watcher: string): number {
    return this.#simulation.nowMs - (this.#streams.get(`${registry} ${watcher}`) ?? 0);
  }

  watcher(name: string): WatcherChecks {
    return new WatcherChecks(name, this);
  }

  epoch(epoch: string): RegistryEpochHistory {
    return this.#epochs.get(epoch) ?? new RegistryEpochHistory();
  }

  silence(registry: string): HeartbeatTracker {
    return must(this.#silences.get(registry), `registry ${registry}`);
  }

  /**
   * Whether watchers must keep listing the instance. If its clock was set back before it started, a late
   * message from an earlier incarnation may supersede it for one lease period. Such an instance only has to
   * be listed eventually.
   */
  mustStay({ id, incarnation }: Instance): boolean {
    if (incarnation !== this.#latest.get(id)) return false;
    return this.truth.get(id)?.incarnation === incarnation && this.#simulation.host(id).up;
  }

  blame(name: string, problem: string | undefined): void {
    this.#blame(name, problem);
  }

  #blame(name: string, problem: string | undefined): void {
    if (problem !== undefined) this.problem ??= `${name}: ${problem}`;
  }
}

/** Checks one incarnation of a watcher. */
class WatcherChecks implements WatchStreamObserver {
  readonly #name: string;
  readonly #checks: RegistryInvariantChecks;
  #parser = new SseParser(1_000_000);
  #registry = '';
  #position: Position | undefined;
  #isReceiving = false;
  #shown: readonly Instance[] | undefined;

  constructor(name: string, checks: RegistryInvariantChecks) {
    this.#name = name;
    this.#checks = checks;
  }

  opened(registry: string): void {
    this.#registry = registry;
    this.#parser = new SseParser(1_000_000);
  }

  received(bytes: Uint8Array, handle: () => void): void {
    for (const block of this.#parser.push(bytes)) {
      const frame = decodeFrame(block);
      if (frame !== undefined) this.#frame(frame);
    }
    this.#isReceiving = true;
    handle();
    this.#isReceiving = false;
  }

  #frame(frame: WatchFrame): void {
    const { epoch } = frame.position;
    const revision = this.#position?.epoch === epoch ? this.#position.revision : undefined;
    this.#checks.blame(
      this.#name,
      this.#checks.epoch(epoch).problemOf(frame, registeredServiceName, revision),
    );
    this.#position = frame.position;
  }

  published(view: DiscoveryView): void {
    const before = this.#shown;
    if (view.status !== 'known') {
      if (before !== undefined) this.#checks.blame(this.#name, `what was known is ${view.status}`);
      return;
    }
    this.#shown = view.instances;
    if (!this.#isReceiving) this.#checks.blame(this.#name, 'the list changes without word from a registry');
    if (new Set(view.instances.map(({ id }) => id)).size < view.instances.length) {
      this.#checks.blame(this.#name, 'two incarnations of an id are listed');
    }
    const incarnations = new Set(view.instances.map(({ incarnation }) => incarnation));
    for (const instance of before ?? []) {
      if (!incarnations.has(instance.incarnation)) this.#dropped(instance);
    }
  }

  /**
   * A live instance may be dropped only after its registry has not heard from it for a lease, and not right
   * after a reconnect, since the registry may have been unreachable for all clients.
   */
  #dropped(instance: Instance): void {
    if (!this.#checks.mustStay(instance)) return;
    const registry = this.#registry;
    const { id, incarnation } = instance;
    if (!this.#checks.silence(registry).mayHaveDropped(incarnation)) {
      this.#checks.blame(this.#name, `${id}, alive and heard by ${registry}, is dropped`);
    }
    const ageMs = this.#checks.streamAgeMs(registry, this.#name);
    if (ageMs >= confirmMsMin) return;
    this.#checks.blame(
      this.#name,
      `${id}, alive, is dropped ${Math.round(ageMs)} ms after ${registry} was reached`,
    );
  }
}

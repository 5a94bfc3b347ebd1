import type { Clock, Disk, Faults, Host, Network, Random } from '../../foundation/host/index.ts';
import { assert, Prng } from '../../foundation/std/index.ts';
import { MachineClock } from './clock.ts';
import { type DiskImage, SimulatedFileSystem } from './disk/medium.ts';
import type { PacketEndpoint } from './packets.ts';
import { type HostMessageHandler, SimulatedProcess } from './process.ts';
import type { ClockProfile } from './profile.ts';
import { type NetworkNode, TcpStack } from './stream/stack.ts';
import { ScheduledEventOwner } from './timeline.ts';
import { deriveSeed } from './trace.ts';
import type { SimulationState } from './world.ts';

/** A host's entry point. It is called again, with a new `Host`, at every restart. */
export type Program = (host: Host) => void;

/**
 * How a host crashes. `process`: kill -9; the OS closes its connections and keeps what was written. `power`:
 * connections fall silent, and unsynced writes are torn or lost.
 */
export type CrashKind = 'process' | 'power';

/** Damage to a disk other than the effects of a power cut. */
export type DiskDamage =
  /** A sector of that file was corrupted. */
  | { readonly kind: 'rot'; readonly atMs: number; readonly path: string }
  /** The disk was replaced: everything that became durable after `sinceMs` is gone. */
  | { readonly kind: 'replaced'; readonly atMs: number; readonly sinceMs: number };

/**
 * A simulated machine with one process. It is also the `Host` of its current incarnation. It starts powered
 * on with an empty process, so tests can use its clock, network and disk at once.
 */
export class SimulatedHost implements Host, NetworkNode {
  readonly isSimulated = true;
  readonly name: string;
  readonly index: number;
  readonly stack: TcpStack;
  readonly #world: SimulationState;
  readonly #prng: Prng;
  readonly #medium = new SimulatedFileSystem();
  readonly #damages: DiskDamage[] = [];
  #recoveredUs = 0;
  readonly #machineClock: MachineClock;
  #system = new ScheduledEventOwner();
  #process: SimulatedProcess;
  #program: Program | undefined;
  #incarnations = 0;

  constructor(world: SimulationState, name: string, index: number, clockProfile: ClockProfile) {
    this.#world = world;
    this.name = name;
    this.index = index;
    this.#prng = new Prng(deriveSeed(world.seed, `host ${name}`));

    this.#machineClock = new MachineClock(world.timeline, this.#prng.below(1_000_000));
    this.#machineClock.jump(this.#eitherWay(clockProfile.offsetMsMax));
    this.#machineClock.setRate(1 + this.#eitherWay(clockProfile.driftMax));

    this.stack = new TcpStack(world.internet, this, this.#system);
    this.#process = this.#newProcess();
  }

  get clock(): Clock {
    return this.#present.clock;
  }

  get random(): Random {
    return this.#present.random;
  }

  get network(): Network {
    return this.#present.network;
  }

  get disk(): Disk {
    return this.#present.disk;
  }

  get faults(): Faults {
    return this.#present.faults;
  }

  /** Whether its process is running or paused. */
  get up(): boolean {
    return this.#process.life.alive;
  }

  get powered(): boolean {
    return this.#system.alive;
  }

  get paused(): boolean {
    return this.#process.life.paused;
  }

  /** Whether the host has a program to run on restart. */
  get booted(): boolean {
    return this.#program !== undefined;
  }

  /** The damage done to this host's disk, in chronological order. */
  get damages(): readonly DiskDamage[] {
    return this.#damages;
  }

  /**
   * The last time at which the host was down or paused, or its disk was full or failed an operation. While
   * such a condition lasts, this is the current time.
   */
  get ailedMs(): number {
    if (!this.up || this.paused || this.#medium.full) return this.#nowMs;
    return Math.max(this.#recoveredUs, this.#medium.failedUs) / 1000;
  }

  /** Runs `program` now and after every restart. */
  boot(program: Program): void {
    this.#program = program;
    program(this.#present);
  }

  /** Crashes the host. If its process has already ended, only a power cut has any effect. */
  crash(kind: CrashKind): void {
    if (this.up) {
      this.#world.recorder.record(this.name, 'crash', kind);
      this.#process.life.end();
      if (kind === 'process') this.stack.processEnded();
    }

    if (kind === 'power' && this.powered) {
      this.#system.end();
      this.stack.powerCut();
      this.#medium.powerCut(this.#prng);
    }
  }

  /** Starts a new incarnation with the same program, clock, name and disk, and empty memory. */
  restart(): void {
    assert(!this.up, 'only a host that is down is restarted');
    this.#world.recorder.record(this.name, 'restart', '');
    this.#recoveredUs = this.#world.timeline.nowUs;

    if (!this.powered) {
      this.#system = new ScheduledEventOwner();
      this.stack.powerOn(this.#system);
      this.#machineClock.reboot(this.#prng.below(1_000_000));
    }

    this.#process = this.#newProcess();
    this.#program?.(this.#process);
  }

  /** Like SIGSTOP: the program does not run, but the OS keeps acknowledging packets. */
  pause(): void {
    if (!this.up || this.paused) return;
    this.#world.recorder.record(this.name, 'pause', '');
    this.#process.life.pause();
  }

  /** Like SIGCONT: the program receives the delayed events in order. */
  resume(): void {
    if (!this.up || !this.paused) return;
    this.#world.recorder.record(this.name, 'resume', '');
    this.#recoveredUs = this.#world.timeline.nowUs;
    this.#world.timeline.resume(this.#process.life);
  }

  /** Shifts the wall clock forwards or backwards. */
  jumpClock(byMs: number): void {
    this.#world.recorder.record(this.name, 'clock', `${byMs} ms`);
    this.#machineClock.jump(byMs);
  }

  /** Sets how many milliseconds the host's clock advances in one true millisecond. */
  setClockRate(rate: number): void {
    this.#world.recorder.record(this.name, 'clock', `rate ${rate}`);
    this.#machineClock.setRate(rate);
  }

  setDiskFull(full: boolean): void {
    if (this.#medium.full === full) return;
    this.#world.recorder.record(this.name, 'disk-full', String(full));
    this.#medium.full = full;
    this.#recoveredUs = this.#world.timeline.nowUs;
  }

  /** Corrupts a sector of one of the host's files. Returns false if there is no data to corrupt. */
  corruptDisk(): boolean {
    const where = this.#medium.corrupt(this.#prng);
    if (where === undefined) return false;
    const { path, sector } = where;
    this.#world.recorder.record(this.name, 'corrupt', `${path} at ${sector}`);
    this.#damages.push({ kind: 'rot', atMs: this.#nowMs, path });
    return true;
  }

  /** Returns the durable contents of the host's disk. */
  diskImage(): DiskImage {
    return this.#medium.image(this.#nowMs);
  }

  /**
   * Replaces the host's disk with an earlier copy or, without one, with an empty disk. The power must be off.
   */
  replaceDisk(image?: DiskImage): void {
    assert(!this.powered, 'a disk is replaced while the power is off');
    this.#world.recorder.record(this.name, image === undefined ? 'wipe' : 'restore', '');
    this.#medium.replace(image);
    this.#damages.push({ kind: 'replaced', atMs: this.#nowMs, sinceMs: image?.takenMs ?? 0 });
  }

  /**
   * Sends a datagram, which may be lost, duplicated or delayed. It is lost if the host does not exist yet.
   * The message must not be modified afterwards.
   */
  send(to: string, message: unknown): void {
    if (!this.up) return;
    const { internet, describe, recorder, hosts } = this.#world;
    const receiver = hosts(to);
    if (receiver === undefined) recorder.record(this.name, 'nowhere', to);
    else {
      const arrive = (): void => receiver.receiveMessage(message, this.name);
      internet.packets.send(this, receiver, describe(message), arrive);
    }
  }

  /**
   * Registers a handler for the datagrams sent to this host. It stays registered until the current process
   * ends.
   */
  onMessage(receive: HostMessageHandler): void {
    this.#present.receiveMessage = receive;
  }

  receiveMessage(message: unknown, from: string): void {
    const process = this.#process;
    process.run(() => process.receiveMessage?.(message, from));
  }

  disturbance(peer: PacketEndpoint): { readonly delayMs: number; readonly drop: boolean } | undefined {
    const { faults } = this.#process;
    if (!faults.any) return undefined;
    return faults.paused() ? { delayMs: 0, drop: true } : faults.network(peer.name);
  }

  get #present(): SimulatedProcess {
    assert(this.up, `host ${this.name} is up when it is used`);
    return this.#process;
  }

  get #nowMs(): number {
    return this.#world.timeline.nowUs / 1000;
  }

  #newProcess(): SimulatedProcess {
    this.#incarnations++;
    return new SimulatedProcess({
      world: this.#world,
      host: this.name,
      randomSeed: deriveSeed(this.#world.seed, `life ${this.#incarnations} of ${this.name}`),
      machineClock: this.#machineClock,
      stack: this.stack,
      medium: this.#medium,
      system: this.#system,
    });
  }

  #eitherWay(most: number): number {
    return most * (2 * this.#prng.fraction() - 1);
  }
}

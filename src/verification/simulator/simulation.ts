import type { Timer } from '../../foundation/host/index.ts';
import { assert, checkOptions, type KnownOptions, must, Prng } from '../../foundation/std/index.ts';
import { describeMessage } from './describe.ts';
import { SimulatedHost } from './host.ts';
import { FaultInjector } from './injector.ts';
import { limits } from './limits.ts';
import { NetworkLinkTable, type Partition } from './links.ts';
import { PacketNetwork } from './packets.ts';
import { calm, type FaultProfile } from './profile.ts';
import { ScheduledEventOwner, VirtualTimeline } from './timeline.ts';
import { deriveSeed, ExecutionTrace, type TraceRecorder } from './trace.ts';
import type { SimulationState } from './world.ts';

export interface SimulationOptions {
  /** A whole number in [0, 2^32). The same seed and the same programs give the same trace. */
  readonly seed: number;
  /** The fault profile; no faults by default. Its scheduled faults begin when `startFaults` is called. */
  readonly profile?: FaultProfile | undefined;
  /** How many of the last trace lines are kept as text; at most `limits.transcriptLinesMax`. */
  readonly transcriptLines?: number | undefined;
  /** How the trace shows a datagram. JSON by default. */
  readonly describe?: ((message: unknown) => string) | undefined;
}

/**
 * A single-threaded simulation of hosts, their network and their disks. Virtual time advances as fast as
 * events can be processed. Events run synchronously, and only inside `step` or the methods that call it.
 */
export class Simulation {
  readonly seed: number;
  /** Randomness for the scenario's own choices, such as what clients do and when. */
  readonly prng: Prng;
  readonly #timeline = new VirtualTimeline();
  readonly #lifetime = new ScheduledEventOwner();
  readonly #trace: ExecutionTrace;
  readonly #links = new NetworkLinkTable();
  readonly #packets: PacketNetwork;
  readonly #hosts = new Map<string, SimulatedHost>();
  readonly #world: SimulationState;
  readonly #injector: FaultInjector;
  readonly #checks: (() => void)[] = [];
  #profile: FaultProfile;
  #connections = 0;
  #events = 0;

  constructor(options: SimulationOptions) {
    const { seed, profile = calm } = options;
    this.seed = seed;
    this.prng = new Prng(deriveSeed(seed, 'scenario'));
    this.#profile = profile;
    this.#trace = new ExecutionTrace(Math.min(options.transcriptLines ?? 0, limits.transcriptLinesMax));

    const recorder: TraceRecorder = {
      record: (host, kind, details) => this.#trace.record(this.#timeline.nowUs, host, kind, details),
    };
    this.#packets = new PacketNetwork({
      timeline: this.#timeline,
      world: this.#lifetime,
      prng: new Prng(deriveSeed(seed, 'packets')),
      links: this.#links,
      recorder,
      profile: profile.network,
    });

    const find = (name: string): SimulatedHost | undefined => this.#hosts.get(name);
    this.#world = {
      seed,
      timeline: this.#timeline,
      recorder,
      internet: {
        timeline: this.#timeline,
        packets: this.#packets,
        prng: new Prng(deriveSeed(seed, 'streams')),
        nextConnection: () => ++this.#connections,
        find,
      },
      diskPrng: new Prng(deriveSeed(seed, 'disks')),
      diskProfile: () => this.#profile.disk,
      hosts: find,
      describe: options.describe ?? describeMessage,
    };

    this.#injector = new FaultInjector(this, profile.schedule, new Prng(deriveSeed(seed, 'faults')));
  }

  /** Virtual milliseconds since the start. The hosts' own clocks may differ from it. */
  get nowMs(): number {
    return this.#timeline.nowUs / 1000;
  }

  /** The number of events that have run. */
  get events(): number {
    return this.#events;
  }

  /** The number of trace lines recorded. */
  get recorded(): number {
    return this.#trace.count;
  }

  get profile(): FaultProfile {
    return this.#profile;
  }

  get hosts(): readonly SimulatedHost[] {
    return [...this.#hosts.values()];
  }

  /** Returns the host with this name, which is created on first use. The name is its network address. */
  host(name: string): SimulatedHost {
    const known = this.#hosts.get(name);
    if (known !== undefined) return known;

    assert(this.#hosts.size < limits.hostsMax, `a simulation has at most ${limits.hostsMax} hosts`);
    const host = new SimulatedHost(this.#world, name, this.#hosts.size, this.#profile.clock);
    this.#hosts.set(name, host);
    return host;
  }

  /** Sends a datagram between two hosts. It may be lost, duplicated or delayed. */
  send(from: string, to: string, message: unknown): void {
    this.#known(from).send(to, message);
  }

  /** Receives the datagrams sent to a host, until it crashes. */
  onMessage(host: string, receive: (message: unknown, from: string) => void): void {
    this.host(host).onMessage(receive);
  }

  /** Schedules an action of the scenario, such as a client's next request or a fault. */
  after(delayMs: number, run: () => void): Timer {
    return this.#timeline.at(this.#lifetime, Math.max(0, Math.ceil(delayMs * 1000)), run);
  }

  /** Writes a line into the trace. */
  note(host: string, kind: string, details = ''): void {
    this.#world.recorder.record(host, kind, details);
  }

  /** Calls `check` after every event; it throws when an invariant is broken. */
  afterEachStep(check: () => void): void {
    this.#checks.push(check);
  }

  /**
   * Runs the next event, if it is due by `untilMs`. Otherwise it advances time to `untilMs` and returns
   * false.
   */
  step(untilMs = Number.POSITIVE_INFINITY): boolean {
    if (!this.#timeline.step(untilMs * 1000)) return false;
    this.#events++;
    for (const check of this.#checks) check();
    return true;
  }

  /** Runs everything due in the next `durationMs`. */
  runFor(durationMs: number): void {
    const untilMs = this.nowMs + durationMs;
    while (this.step(untilMs));
  }

  /** Runs until `condition` holds after an event, and returns true; or for `withinMs`, and returns false. */
  runUntil(condition: () => boolean, withinMs: number): boolean {
    const untilMs = this.nowMs + withinMs;
    for (;;) {
      if (condition()) return true;
      if (!this.step(untilMs)) return condition();
    }
  }

  /** No packet passes from any of `from` to any of `to`, nor back unless `oneWay`. */
  partition(
    from: readonly string[],
    to: readonly string[],
    options: { readonly oneWay?: boolean } = {},
  ): Partition {
    const ends = [this.#indexes(from), this.#indexes(to)] as const;

    this.note('', 'partition', `${from.join(',')} ${options.oneWay ? '->' : '<->'} ${to.join(',')}`);
    const ways = [this.#links.cut(ends[0], ends[1])];
    if (options.oneWay !== true) ways.push(this.#links.cut(ends[1], ends[0]));

    return {
      mend: () => {
        for (const way of ways) way.mend();
        this.note('', 'mend', `${from.join(',')} ${to.join(',')}`);
      },
    };
  }

  /** Holds back packets from one host to another for `durationMs`. */
  clog(from: string, to: string, durationMs: number): void {
    const link = this.#links.link(this.#known(from).index, this.#known(to).index);
    link.cloggedUntilUs = Math.max(
      link.cloggedUntilUs,
      this.#timeline.nowUs + Math.ceil(durationMs * 1000),
    );
    this.note('', 'clog', `${from}->${to} ${durationMs} ms`);
  }

  /** Starts the profile's schedule of faults. */
  startFaults(): void {
    this.#injector.start();
  }

  /**
   * Ends all faults: partitions heal, disks get space, and paused and crashed hosts run again. Clock offsets
   * and lost data remain.
   */
  heal(): void {
    this.note('', 'heal');
    this.#injector.stop();
    this.#links.heal();

    const network = { ...this.#profile.network, lossChance: 0, duplicateChance: 0, reorderChance: 0 };
    this.#packets.profile = network;
    const disk = {
      ...this.#profile.disk,
      readFailureChance: 0,
      writeFailureChance: 0,
      syncFailureChance: 0,
    };
    this.#profile = { ...this.#profile, network, disk };

    for (const host of this.#hosts.values()) {
      host.setDiskFull(false);
      host.resume();
      if (!host.up) host.restart();
    }
  }

  /** A hash of all events so far, as sixteen hexadecimal digits. */
  traceHash(): string {
    return this.#trace.hex();
  }

  /** The last trace lines, oldest first, up to the configured number. */
  transcript(): string[] {
    return this.#trace.transcript();
  }

  #known(name: string): SimulatedHost {
    return must(this.#hosts.get(name), `host ${name}`);
  }

  #indexes(names: readonly string[]): number[] {
    return names.map((name) => this.#known(name).index);
  }
}

const simulationOptions: KnownOptions<SimulationOptions> = {
  seed: true,
  profile: true,
  transcriptLines: true,
  describe: true,
};

export function createSimulation(options: SimulationOptions): Simulation {
  checkOptions('createSimulation', options, simulationOptions);
  return new Simulation(options);
}

import { setTimeout } from 'node:timers/promises';
import type { Fault } from '../../foundation/host/index.ts';
import { HoldfastError, keyHeader, must } from '../../foundation/std/index.ts';
import type {
  FaultPlan,
  ProcessAction,
  ProcessList,
  ProcessStatusRow,
} from '../../operations/control/index.ts';
import type { CommandContext, ResolvedSystem } from '../../operations/topology/index.ts';
import type { SupervisorDrillClient } from '../up/driver/control-client.ts';
import { loopback } from '../up/options.ts';
import { limits } from './limits.ts';

/** What carries out a drill's actions: `up`, or Compose. */
export interface FaultInjectionBackend {
  list(): Promise<Pick<ProcessList, 'draining' | 'processes' | 'events'>>;
  readonly drills: SupervisorDrillClient;
}

export type DrilledProcess = Pick<ProcessStatusRow, 'service' | 'instance' | 'port'>;

export interface DrillTargetOptions {
  readonly client: FaultInjectionBackend;
  readonly context: CommandContext;
  readonly system: ResolvedSystem;
  /** All processes of the topology that run. */
  readonly rows: readonly DrilledProcess[];
  /** The instances or services that the user wants to partition from the rest of the system, with `--cut`. */
  readonly cut: readonly string[];
  /** Aborted when the drill has to end. */
  readonly ending: AbortSignal;
  /** Reports the next fault in a few words. */
  readonly say: (text: string) => void;
}

/** The system under a drill: its instances, and the faults that can be injected into them. */
export class DrillTarget {
  readonly #options: DrillTargetOptions;

  constructor(options: DrillTargetOptions) {
    this.#options = options;
  }

  get system(): ResolvedSystem {
    return this.#options.system;
  }

  get dataFolder(): string {
    return this.#options.context.dataFolder;
  }

  /** All instances of the system. */
  get instances(): readonly DrilledProcess[] {
    return this.#options.rows.filter(({ service }) => this.system.services.includes(service));
  }

  /** Returns an instance's metrics in the Prometheus text format. */
  async metricsOf({ port }: DrilledProcess): Promise<string> {
    const { clusterKey } = this.#options.context;
    const headers = clusterKey === undefined ? {} : { [keyHeader]: clusterKey };
    const signal = AbortSignal.timeout(limits.metricsTimeoutMs);
    return (await fetch(`http://${loopback}:${port}/metrics`, { headers, signal })).text();
  }

  /** Reports the fault that is injected next. */
  say(text: string): void {
    this.#options.ending.throwIfAborted();
    this.#options.say(text);
  }

  /** Returns the instances that have a peer to fail over to, the leader first. */
  async spared(): Promise<readonly DrilledProcess[]> {
    const spared = this.instances.filter((one) =>
      this.instances.some(({ service, instance }) => service === one.service && instance !== one.instance),
    );
    const leader = this.system.drill?.leader === undefined ? undefined : await this.leader();
    return spared.toSorted(
      (one, other) => Number(other.instance === leader) - Number(one.instance === leader),
    );
  }

  /** Returns one instance of each replicated service: the leader, or else the first. */
  async victims(services: readonly string[] = this.system.services): Promise<readonly DrilledProcess[]> {
    const spared = await this.spared();
    return services.flatMap((name) => spared.find(({ service }) => service === name) ?? []);
  }

  /** Returns the instances that `--cut` names, or by default those of `victims`. */
  async cutOff(): Promise<readonly DrilledProcess[]> {
    const { cut } = this.#options;
    if (cut.length === 0) return this.victims();
    return this.instances.filter(
      ({ service, instance }) => cut.includes(service) || cut.includes(instance),
    );
  }

  /** Returns the leader's name. Throws `unavailable` if none is elected in time. */
  async leader(): Promise<string> {
    const find = must(this.system.drill?.leader, 'a system with a leader');
    const leader = await this.poll(() => find(this.#options.context), limits.leaderWaitMaxMs);
    if (leader) return leader.name;
    throw new HoldfastError('unavailable', `${this.system.name} did not elect a leader in time.`);
  }

  /** Calls `find` until its result is truthy or the time is over, and returns the last result. */
  async poll<T>(find: () => Promise<T>, waitMs: number, periodMs: number = limits.pollMs): Promise<T> {
    const endMs = performance.now() + waitMs;
    for (;;) {
      const found = await find();
      if (found || performance.now() > endMs) return found;
      await this.pass(periodMs);
    }
  }

  /** Applies an action to services or instances, as the command of that name does. Throws if it fails. */
  async act(action: ProcessAction, names: readonly string[]): Promise<void> {
    this.#options.ending.throwIfAborted();
    const { results } = await this.#options.client.drills.act({ action, names });
    const failed = results.find(({ ok }) => !ok);
    if (failed !== undefined) throw new HoldfastError('failed_precondition', failed.text);
  }

  /** Replaces all active faults with this plan. */
  async impose(plan: FaultPlan): Promise<void> {
    this.#options.ending.throwIfAborted();
    await this.#options.client.drills.impose(plan);
  }

  /** Injects the same fault into each of the instances. */
  async afflict(instances: readonly DrilledProcess[], fault: Fault): Promise<void> {
    await this.impose(Object.fromEntries(instances.map(({ instance }) => [instance, [fault]])));
  }

  /** Removes all faults and waits until every instance is ready. */
  async heal(): Promise<void> {
    const { healed } = await this.#options.client.drills.heal();
    if (!healed) throw new HoldfastError('unavailable', 'Not all are ready again. See: npx holdfast ps');
  }

  /** Waits for this time. Rejects if the drill ends meanwhile. */
  async pass(ms: number): Promise<void> {
    await setTimeout(ms, undefined, { signal: this.#options.ending });
  }

  /**
   * Applies a fault to all traffic between these instances and the rest of the system, in both directions.
   */
  between(group: readonly DrilledProcess[], harm: { delayMs: number } | { drop: true }): FaultPlan {
    const rest = this.instances.filter((each) => !group.includes(each));
    const towards = (others: readonly DrilledProcess[]): readonly Fault[] =>
      others.flatMap(({ instance, port }) => [
        { kind: 'call', instance, ...harm },
        { kind: 'network', peer: `${loopback}:${port}`, ...harm },
      ]);
    return Object.fromEntries([
      ...group.map(({ instance }) => [instance, towards(rest)] as const),
      ...rest.map(({ instance }) => [instance, towards(group)] as const),
    ]);
  }
}

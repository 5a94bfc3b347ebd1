import { type Scenario, type Simulation, type Subject, swarm } from 'holdfast/simulator';
import { must } from 'holdfast/std';
import { UpstreamDriver } from '../../../src/network/calls/index.ts';
import { calm } from '../../../src/verification/simulator/index.ts';
import {
  healthyInstanceBehaviour,
  randomInstanceBehaviour,
  type SimulatedInstanceBehaviour,
} from './behaviour.ts';
import { SimulatedCaller } from './caller.ts';
import { SimulatedInstanceDiscovery } from './directory.ts';
import type { SimulatedRequest } from './exchange.ts';
import { runSimulatedInstance, type SimulatedInstanceContext } from './instance.ts';
import { loadMutatedUpstreamDriver } from './load-mutant.ts';
import type { UpstreamCallMutant } from './mutants.ts';
import { type CallsScenarioParameters, randomCallsScenarioParameters } from './plan.ts';
import { InvariantViolations } from './rules.ts';

/**
 * One caller and two to five instances of a service over a lossy network: instances are slow, busy, broken,
 * silent, flapping, crash and come back, and the list of them changes. The caller's decisions are those of
 * production: its core and driver, with a transport of one connection an attempt. Some runs have only
 * requests that fail everywhere, or one instance that fails fast, and nothing else.
 *
 * `rules` lists the invariants, which are checked at every step of the core, and at the end when all faults
 * are healed.
 */
export function callsScenario(mutant?: UpstreamCallMutant): Scenario {
  let Driver: typeof UpstreamDriver | undefined = mutant === undefined ? UpstreamDriver : undefined;
  return {
    name: mutant === undefined ? 'calls' : `calls-${mutant.name}`,
    summary: 'a caller, some instances, everything that may go wrong between them',
    faults: (prng) => {
      // Load the mutant outside the run, so that a load failure is not mistaken for a detected bug.
      Driver ??= mutant === undefined ? UpstreamDriver : loadMutatedUpstreamDriver(mutant);
      return prng.chance(0.2) ? quiet : swarm(prng, { kinds: faultKinds });
    },
    safetyMs: 14_000,
    convergenceMs: 120_000,
    run: (simulation) =>
      new CallsSubject(simulation, must(Driver, 'driver'), new InvariantViolations(mutant?.rule)),
  };
}

/** The fault profile for the modes `poison` and `fast-failing`, which have no network or host faults. */
const quiet = { ...calm };

const faultKinds = [
  ...(['loss', 'duplication', 'reordering', 'splitting', 'partition', 'clog'] as const),
  ...(['crash', 'power-cut', 'pause', 'clock-offset', 'clock-drift'] as const),
];

class CallsSubject implements Subject, SimulatedInstanceContext {
  readonly prng: Simulation['prng'];
  readonly #simulation: Simulation;
  readonly #violations: InvariantViolations;
  readonly #plan: CallsScenarioParameters;
  readonly #directory: SimulatedInstanceDiscovery;
  readonly #behaviours = new Map<string, SimulatedInstanceBehaviour>();
  /** The number of times that each call was executed. */
  readonly #executions = new Map<number, number>();
  #caller: SimulatedCaller | undefined;
  #calls = 0;
  #isHealed = false;

  constructor(simulation: Simulation, Driver: typeof UpstreamDriver, violations: InvariantViolations) {
    this.prng = simulation.prng;
    this.#simulation = simulation;
    this.#violations = violations;
    this.#plan = randomCallsScenarioParameters(simulation.prng, simulation.profile === quiet);
    this.#directory = new SimulatedInstanceDiscovery(this.#plan.names);
    for (const name of this.#plan.names) {
      this.#changeBehaviour(name);
      simulation.host(name).boot((host) => runSimulatedInstance(name, host, this));
    }
    simulation.host('caller').boot((host) => {
      const { prng } = this;
      const nextNumber = (): number => ++this.#calls;
      const directory = this.#directory;
      this.#caller = new SimulatedCaller({
        host,
        plan: this.#plan,
        prng,
        violations,
        directory,
        Driver,
        nextNumber,
      });
      if (this.#isHealed) this.#caller.allIsWell();
    });
    if (this.#plan.regime === 'ordinary') simulation.after(prngDelay(simulation), () => this.#changeList());
    else this.#directory.list();
  }

  get poisonResets(): boolean {
    return this.#plan.poisonResets;
  }

  temperOf(name: string): SimulatedInstanceBehaviour {
    return this.#behaviours.get(name) ?? healthyInstanceBehaviour;
  }

  executed({ number, idempotent }: SimulatedRequest): void {
    const times = (this.#executions.get(number) ?? 0) + 1;
    this.#executions.set(number, times);
    if (times === 1 || idempotent) return;
    this.#violations.broken('repeats', `call ${number}, not idempotent, was executed ${times} times`);
  }

  invariant(): string | undefined {
    const machine = this.#simulation.host('caller');
    if (machine.up) this.#caller?.look(machine.paused);
    return this.#violations.problem;
  }

  stopLoad(): void {
    this.#isHealed = true;
    this.#behaviours.clear();
    if (this.#plan.regime === 'ordinary') this.#directory.settle(this.prng);
    this.#caller?.allIsWell();
  }

  unsettled(): string | undefined {
    const lacking = this.#caller?.lacking();
    return lacking === undefined ? undefined : lacking.join(': ');
  }

  #changeBehaviour(name: string): void {
    if (this.#isHealed) return;
    this.#behaviours.set(name, randomInstanceBehaviour(this.prng, this.#plan, name));
    if (this.#plan.regime !== 'ordinary') return;
    this.#simulation.after(500 + this.prng.below(8_000), () => this.#changeBehaviour(name));
  }

  #changeList(): void {
    if (this.#isHealed) return;
    this.#directory.change(this.prng);
    this.#simulation.after(100 + this.prng.below(4_000), () => this.#changeList());
  }
}

/** A random delay that simulates the first discovery lookup. */
const prngDelay = ({ prng }: Simulation): number => prng.below(300);

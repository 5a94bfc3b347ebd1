import type { Scenario, Simulation } from 'holdfast/simulator';
import { simulatorLimits } from '../src/verification/simulator/index.ts';

/**
 * The number of trace lines collected before they are printed. It is well below the number that a simulation
 * retains.
 */
const batchMin = simulatorLimits.transcriptLinesMax / 2;

/** Prints the full trace of a scenario's runs, not only the last lines that a simulation keeps. */
export class TracePrinter {
  readonly scenario: Scenario;
  readonly #print: (line: string) => void;
  #simulation: Simulation | undefined;
  #printed = 0;

  /** The runs must keep `simulatorLimits.transcriptLinesMax` lines. */
  constructor(scenario: Scenario, print: (line: string) => void) {
    this.#print = print;
    this.scenario = {
      ...scenario,
      run: (simulation) => {
        this.#simulation = simulation;
        this.#printed = 0;
        simulation.afterEachStep(() => {
          if (simulation.recorded - this.#printed >= batchMin) this.tell();
        });
        return scenario.run(simulation);
      },
    };
  }

  /** Prints the lines added since the last call. Call it once more when a run has ended. */
  tell(): void {
    const simulation = this.#simulation;
    if (simulation === undefined) return;
    const fresh = simulation.recorded - this.#printed;
    this.#printed = simulation.recorded;
    const lines = simulation.transcript();
    if (fresh > lines.length) this.#print(`... ${fresh - lines.length} lines are left out`);
    if (fresh > 0) for (const line of lines.slice(-fresh)) this.#print(line);
  }
}

import { must } from '../../../foundation/std/index.ts';
import { calm, createSimulation, type Simulation } from '../../../verification/simulator/index.ts';
import { StaleReadChecker } from './ledger.ts';
import { cacheOriginHostName, SimulatedCacheOrigin } from './origin.ts';
import { SimulatedCacheReader } from './reader.ts';

/** An origin and its cached readers, each on a fault-free simulated machine. */
export class CacheSimulation {
  readonly simulation: Simulation = createSimulation({ seed: 7, profile: calm });
  readonly ledger = new StaleReadChecker();
  readonly #readers = new Map<string, SimulatedCacheReader>();
  #origin: SimulatedCacheOrigin | undefined;

  constructor(...readers: readonly string[]) {
    const { simulation, ledger } = this;
    simulation.host(cacheOriginHostName).boot((host) => {
      this.#origin = new SimulatedCacheOrigin(simulation, host, ledger);
    });
    for (const name of readers) {
      simulation.host(name).boot((host) => {
        this.#readers.set(name, new SimulatedCacheReader(simulation, host, name, ledger));
      });
    }
    this.until(() => readers.every((name) => this.reader(name).feed.isLive), 'all follow');
    // Waits until all leases of an earlier incarnation have expired.
    simulation.runFor(2_000);
  }

  /** The origin's current incarnation. */
  get origin(): SimulatedCacheOrigin {
    return must(this.#origin, 'the origin');
  }

  reader(name: string): SimulatedCacheReader {
    return must(this.#readers.get(name), `the reader ${name}`);
  }

  until(condition: () => boolean, what: string): void {
    if (!this.simulation.runUntil(condition, 60_000)) throw new Error(`Ran 60 s in vain: ${what}.`);
  }

  /** Writes, and returns how long it took until the write was acknowledged. */
  write(key: string): number {
    const startMs = this.simulation.nowMs;
    let isDone = false;
    this.origin.write(key, () => {
      isDone = true;
    });
    this.until(() => isDone, 'what is published is done');
    return this.simulation.nowMs - startMs;
  }

  /** Reads a key: 0 if it does not exist, undefined if the origin does not respond. */
  read(name: string, key: string): number | undefined {
    let outcome: { readonly value: number | undefined } | undefined;
    this.reader(name).read(key, (value) => {
      outcome = { value };
    });
    this.until(() => outcome !== undefined, 'a read ends');
    if (this.ledger.problem !== undefined) throw new Error(this.ledger.problem);
    return outcome?.value;
  }
}

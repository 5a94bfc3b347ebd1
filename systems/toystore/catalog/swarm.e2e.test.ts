import {
  describeFailure,
  type FaultKind,
  runSeeds,
  type Scenario,
  type Simulation,
  type Subject,
  swarm,
} from 'holdfast/simulator';
import { expect, it } from 'vitest';
import { initialStock, StockConsistencyChecker } from './testing/books.ts';
import { SimulatedCatalog } from './testing/simulated-catalog.ts';
import { SimulatedFrontEnd } from './testing/simulated-front-end.ts';

const frontEnds = ['one', 'two', 'three'];
const wantEveryMs = 250;

/**
 * The faults that the catalog must survive. Disk corruption and replacement are excluded, because they would
 * destroy the only copy of its data.
 */
const kinds: readonly FaultKind[] = [
  ...(['loss', 'duplication', 'reordering', 'splitting', 'partition', 'clog'] as const),
  ...(['crash', 'power-cut', 'pause', 'clock-offset', 'clock-drift', 'clock-jump'] as const),
  ...(['slow-disk', 'disk-full', 'read-failure', 'write-failure', 'sync-failure'] as const),
];

/** The catalog, and three front ends that sell its toys and show them from their caches. */
class SellingSwarm implements Subject {
  readonly books = new StockConsistencyChecker();
  readonly #catalog: SimulatedCatalog;
  readonly #lives = new Map<string, SimulatedFrontEnd>();
  readonly #simulation: Simulation;
  #isLoading = true;
  hits = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#catalog = new SimulatedCatalog(simulation);
    for (const name of frontEnds) {
      simulation.host(name).boot((host) => {
        this.hits += this.#lives.get(name)?.cache.statistics.hits ?? 0;
        this.#lives.set(name, new SimulatedFrontEnd(simulation, host, name, this.books));
      });
    }
    this.#want();
  }

  invariant(): string | undefined {
    return this.books.problem;
  }

  stopLoad(): void {
    this.#isLoading = false;
  }

  unsettled(): string | undefined {
    if (this.#catalog.catalog === undefined) return 'the catalog is not open';
    const { open } = this.books;
    if (open.length > 0) return `${open.length} purchases have no answer`;
    const lagging = frontEnds.find((name) => this.#lives.get(name)?.feed.isLive !== true);
    return lagging === undefined ? undefined : `${lagging} does not follow`;
  }

  verdict(): string | undefined {
    const taken: Record<string, number> = {};
    this.#catalog.catalog?.read(
      (stock) => {
        for (const { product, taken: count } of stock.holdings) taken[product.name] = count;
      },
      () => {},
    );
    const wrong = Object.keys(initialStock).find((name) => taken[name] !== this.books.soldOf(name));
    return wrong && `${taken[wrong]} ${wrong} were taken, ${this.books.soldOf(wrong)} sold`;
  }

  #want(): void {
    this.#simulation.after(2 * wantEveryMs * this.#simulation.prng.fraction(), () => {
      if (!this.#isLoading) return;
      this.books.newPurchase(this.#simulation.prng);
      this.#want();
    });
  }
}

const subjects: SellingSwarm[] = [];
const scenario: Scenario = {
  name: 'catalog',
  summary: 'three front ends sell what one catalog has; nobody finds more than was left before',
  faults: (prng) => swarm(prng, { kinds, downHostsMax: 2 }),
  safetyMs: 20_000,
  convergenceMs: 60_000,
  run: (simulation) => {
    const subject = new SellingSwarm(simulation);
    subjects.push(subject);
    return subject;
  },
};

const { SEED: given } = process.env;

it('sells each toy once and never shows stale stock under random faults', {
  timeout: 300_000,
}, () => {
  const { failures } = runSeeds(scenario, {
    firstSeed: given === undefined ? 1 : Number(given),
    seeds: given === undefined ? 50 : 1,
  });
  for (const failure of failures) {
    console.error(describeFailure(failure));
    console.error(
      `Replay with: SEED=${failure.seed} npm test -- systems/toystore/catalog/swarm.e2e.test.ts`,
    );
  }
  expect(failures.map(({ seed, message }) => `${seed}: ${message}`)).toEqual([]);
  if (given !== undefined) return;
  expect(subjects.reduce((sum, { books }) => sum + books.answered, 0)).toBeGreaterThan(2_000);
  expect(subjects.reduce((sum, { hits }) => sum + hits, 0)).toBeGreaterThan(1_000);
});

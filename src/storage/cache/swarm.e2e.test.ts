import { expect, it } from 'vitest';
import {
  describeFailure,
  type FaultKind,
  runSeeds,
  type Scenario,
  type Simulation,
  type Subject,
  swarm,
} from '../../verification/simulator/index.ts';
import type { CacheStatistics, FeedEvent } from './index.ts';
import { StaleReadChecker } from './testing/ledger.ts';
import { cacheOriginHostName, SimulatedCacheOrigin } from './testing/origin.ts';
import { SimulatedCacheReader } from './testing/reader.ts';

const readers = ['one', 'two', 'three'];
const keys = ['a', 'b', 'c', 'd', 'e', 'f'];

const kinds: readonly FaultKind[] = [
  ...(['loss', 'duplication', 'reordering', 'splitting', 'partition', 'clog'] as const),
  ...(['crash', 'power-cut', 'pause', 'clock-offset', 'clock-drift', 'clock-jump'] as const),
];

/** An origin whose values change, and three processes that read them through a cache. */
class CacheSwarm implements Subject {
  readonly #simulation: Simulation;
  readonly #ledger = new StaleReadChecker();
  readonly #lives: SimulatedCacheReader[] = [];
  #isLoading = true;
  #acknowledged = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    simulation.host(cacheOriginHostName).boot((host) => {
      const origin = new SimulatedCacheOrigin(simulation, host, this.#ledger);
      this.#repeat(host.clock.setTimer.bind(host.clock), 100, () => {
        origin.write(this.#key(), () => this.#acknowledged++);
      });
    });
    for (const name of readers) {
      simulation.host(name).boot((host) => {
        const reader = new SimulatedCacheReader(simulation, host, name, this.#ledger);
        this.#lives.push(reader);
        // Reads use the host's own timers, so that a paused process reads its cache as soon as it resumes.
        this.#repeat(host.clock.setTimer.bind(host.clock), 20, () => reader.read(this.#key()));
      });
    }
  }

  /** The statistics of all incarnations. */
  get statistics(): readonly CacheStatistics[] {
    return this.#lives.map(({ cache }) => cache.statistics);
  }

  get events(): readonly FeedEvent[] {
    return this.#lives.flatMap(({ events }) => events);
  }

  get acknowledged(): number {
    return this.#acknowledged;
  }

  invariant(): string | undefined {
    return this.#ledger.problem;
  }

  stopLoad(): void {
    this.#isLoading = false;
  }

  unsettled(): string | undefined {
    const lagging = readers.find(
      (name) => this.#lives.findLast((life) => life.name === name)?.feed.isLive !== true,
    );
    return lagging === undefined ? undefined : `${lagging} does not follow`;
  }

  #key(): string {
    return keys[this.#simulation.prng.below(keys.length)] ?? '';
  }

  #repeat(
    setTimer: (delayMs: number, fire: () => void) => unknown,
    everyMs: number,
    act: () => void,
  ): void {
    setTimer(2 * everyMs * this.#simulation.prng.fraction(), () => {
      if (!this.#isLoading) return;
      act();
      this.#repeat(setTimer, everyMs, act);
    });
  }
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

const subjects: CacheSwarm[] = [];
const scenario: Scenario = {
  name: 'cache',
  summary: 'an origin and three caches that follow it; no read finds what was overwritten before it',
  faults: (prng) => swarm(prng, { kinds, downHostsMax: 2 }),
  safetyMs: 20_000,
  convergenceMs: 20_000,
  run: (simulation) => {
    const subject = new CacheSwarm(simulation);
    subjects.push(subject);
    return subject;
  },
};

const { SEED: given } = process.env;

it('never serves an overwritten value under random faults', { timeout: 200_000 }, () => {
  const { failures } = runSeeds(scenario, {
    firstSeed: given === undefined ? 1 : Number(given),
    seeds: given === undefined ? 50 : 1,
  });
  for (const failure of failures) {
    console.error(describeFailure(failure));
    console.error(`Replay with: SEED=${failure.seed} npm test -- src/storage/cache/swarm.e2e.test.ts`);
  }
  expect(failures.map(({ seed, message }) => `${seed}: ${message}`)).toEqual([]);
  if (given !== undefined) return;
  const total = (of: (subject: CacheSwarm) => number): number =>
    subjects.reduce((sum, subject) => sum + of(subject), 0);
  expect(total(({ acknowledged }) => acknowledged)).toBeGreaterThan(5_000);
  expect(total(({ statistics }) => sumOf(statistics.map(({ hits }) => hits)))).toBeGreaterThan(20_000);
  expect(total(({ statistics }) => sumOf(statistics.map(({ voided }) => voided)))).toBeGreaterThan(500);
  for (const type of ['live', 'lapsed', 'missed'] as const) {
    expect(
      total(({ events }) => events.filter((event) => event.type === type).length),
      type,
    ).toBeGreaterThan(10);
  }
});

it('gives the same trace for the same seed', () => {
  expect(runSeeds(scenario, { firstSeed: 1000, seeds: 3, twice: true }).failures).toEqual([]);
});

import { setTimeout } from 'node:timers/promises';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { EscapeDetector, LeftSimulation } from './escapes.ts';
import { limits } from './limits.ts';
import { type RunOptions, run } from './run.ts';
import { Services } from './services.ts';
import { type FaultKind, faultKinds, type StoryLine, World } from './world.ts';

export interface SimulateOptions<Result> extends RunOptions<Result> {
  /** How many seeds to run; 100 by default. */
  readonly seeds?: number | undefined;
  /** The first seed; 1 by default. Given without `seeds`, it is the only one. */
  readonly seed?: number | undefined;
}

export interface SimulateSummary {
  readonly seeds: number;
  readonly virtualMs: number;
  /** How many faults of each kind were injected. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
}

/** A seed broke the workload or the invariant. The message has the story, and `cause` is what was thrown. */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure';
  readonly seed: number;

  constructor(seed: number, message: string, cause: unknown) {
    super(message, { cause });
    this.seed = seed;
  }
}

interface Played {
  readonly world: World;
  readonly failure?: { readonly error: unknown };
}

/**
 * Runs services in this process on virtual time, once for each seed, with the faults that the seed chooses.
 * Rejects with a `SimulationFailure` at the first seed that fails, and with `failed_precondition` if the code
 * leaves the simulation.
 */
export async function simulate<Result>(options: SimulateOptions<Result>): Promise<SimulateSummary> {
  const { seed: first = 1, seeds = options.seed === undefined ? limits.seeds : 1 } = options;
  check(options, first, seeds);
  await loadModules(options);
  const detector = new EscapeDetector();
  const play = async (seed: number, faultsMax = Number.POSITIVE_INFINITY): Promise<Played> => {
    const world = new World(seed, options.faults ?? faultKinds, faultsMax);
    try {
      await detector.watch(world, () => run(world, options));
      return { world };
    } catch (error) {
      if (error instanceof LeftSimulation) throw error;
      return { world, failure: { error } };
    }
  };
  const summary = { seeds, virtualMs: 0, faults: {} as Partial<Record<FaultKind, number>> };
  for (let seed = first; seed < first + seeds; seed++) {
    const played = await play(seed);
    if (played.failure !== undefined)
      throw await explain(seed, played, (faultsMax) => play(seed, faultsMax));
    summary.virtualMs += played.world.nowMs;
    for (const [kind, count] of played.world.faults)
      summary.faults[kind] = (summary.faults[kind] ?? 0) + count;
  }
  return summary;
}

/** Finds by bisection a fault without which the run passes, and reports the events around it. */
async function explain(
  seed: number,
  full: Played,
  play: (faultsMax: number) => Promise<Played>,
): Promise<Error> {
  const again = await play(Number.POSITIVE_INFINITY);
  const isRepeatable = again.failure !== undefined && again.world.nowMs === full.world.nowMs;
  let shortest = full;
  for (let passes = -1; isRepeatable && shortest.world.faultCount - passes > 1; ) {
    const middle = passes < 0 ? 0 : Math.floor((passes + shortest.world.faultCount) / 2);
    const played = await play(middle);
    if (played.failure === undefined) passes = middle;
    else shortest = played;
  }
  const { world, failure } = shortest;
  const reason = describeError(failure?.error);
  const lines = [
    `Seed ${seed} fails${world.faultCount === 0 ? ' without any fault' : ''}: ${reason}`,
    ...storyOf(world.story),
    isRepeatable
      ? `Replay it with simulate({ ...options, seeds: 1, seed: ${seed} }).`
      : 'It did not repeat. The code probably uses Date, Math.random, crypto, or state outside its database.',
  ];
  return new SimulationFailure(seed, lines.join('\n'), failure?.error);
}

function storyOf(story: readonly StoryLine[]): string[] {
  const turn = story.findLastIndex(({ isFault }) => isFault);
  const from = Math.max(0, turn < 0 ? story.length - limits.storyLines : turn - limits.storyLinesBefore);
  const shown = story.slice(from, from + limits.storyLines);
  const width = Math.max(...shown.map(({ who }) => who.length));
  const earlier = story.slice(0, from).filter(({ isFault }) => isFault).length;
  const later = story.length - from - shown.length;
  return [
    ...(from > 0 ? [`  (${from} earlier events, of which ${earlier} were faults)`] : []),
    ...shown.map(({ atMs, who, text, isFault }) => {
      const time = (atMs / 1_000).toFixed(3).padStart(7);
      const line = `${isFault ? '!' : ' '} ${time} s  ${who.padEnd(width)}  ${text}`;
      return line.slice(0, limits.storyWidth);
    }),
    ...(later > 0 ? [`  (${later} later events, without faults)`] : []),
  ];
}

/** Loading a module takes real time, so the services are started once before the runs that count. */
async function loadModules<Result>(options: RunOptions<Result>): Promise<void> {
  const world = new World(0, [], 0);
  const services = new Services(world, { ...options, instances: 1 });
  const started = services.start().then(() => true);
  started.catch(() => {});
  try {
    for (const endMs = performance.now() + limits.loadRealMsMax; performance.now() < endMs; ) {
      if (await Promise.race([started, setTimeout(1, false)])) return;
      await world.until(world.sleep(5), 'The start of the services');
    }
    throw new LeftSimulation('waits for something at the start', 'start without the real network');
  } finally {
    await services.close();
  }
}

function check<Result>(options: RunOptions<Result>, seed: number, seeds: number): void {
  const refuse = (text: string): never => {
    throw new HoldfastError('invalid_argument', text);
  };
  const { services, instances = limits.instances, faults = [], settleMs = 0 } = options;
  for (const [name, value, min, max] of [
    ['seed', seed, 0, 2 ** 31],
    ['seeds', seeds, 1, 2 ** 31],
    ['instances', instances, 1, limits.instancesMax],
    ['settleMs', settleMs, 0, limits.waitMsMax / 2],
  ] as const) {
    if (Number.isInteger(value) && value >= min && value <= max) continue;
    refuse(`${name} must be a whole number from ${min} to ${max}, not ${value}.`);
  }
  const names = Array.isArray(services) ? services.map((service) => service?.name) : [];
  if (names.length === 0 || names.includes(undefined) || new Set(names).size < names.length) {
    refuse('services must be a list of services with different names.');
  }
  if (typeof options.workload !== 'function' || typeof options.invariant !== 'function') {
    refuse('workload and invariant must be functions.');
  }
  const unknown = faults.find((kind) => !faultKinds.includes(kind));
  if (unknown !== undefined) refuse(`There is no fault ${unknown}: choose from ${faultKinds.join(', ')}.`);
}

/** The result of one measured run of one candidate. */
export interface ThroughputSample {
  readonly perS: number;
  readonly cpuUs: number;
}

export interface ThroughputSummaryRow {
  readonly name: string;
  readonly perS: number;
  readonly cpuUs: number;
  /** Throughput as a ratio to the reference's in the same round, the median over the rounds. */
  readonly ratio: number;
  /**
   * CPU time per request as a ratio to the reference candidate's in the same round, the median over the
   * rounds.
   */
  readonly cpuRatio: number;
}

/** Returns the order of the candidates in a round, counted from 1. The order rotates by one each round. */
export function rotateCandidatesForRound<Candidate>(
  round: number,
  candidates: readonly Candidate[],
): Candidate[] {
  const first = (round - 1) % candidates.length;
  return [...candidates.slice(first), ...candidates.slice(0, first)];
}

/**
 * Runs every candidate once per round, in rotating order, so that drift in the machine's speed and the
 * position in the round affect all candidates alike.
 */
export async function runRotatingRounds<Name extends string, Measured>(
  candidates: readonly Name[],
  rounds: number,
  run: (name: Name, round: number) => Promise<Measured>,
): Promise<ReadonlyMap<Name, readonly Measured[]>> {
  const samples = new Map<Name, Measured[]>(candidates.map((name) => [name, []]));
  for (let round = 1; round <= rounds; round++) {
    for (const name of rotateCandidatesForRound(round, candidates)) {
      const sample = await run(name, round);
      samples.get(name)?.push(sample);
    }
  }
  return samples;
}

/** Like `runRotatingRounds`, and prints each sample. */
export function runBenchmarkRounds<Measured extends ThroughputSample>(
  candidates: readonly string[],
  rounds: number,
  run: (name: string) => Promise<Measured>,
): Promise<ReadonlyMap<string, readonly Measured[]>> {
  return runRotatingRounds(candidates, rounds, async (name, round) => {
    const sample = await run(name);
    printThroughputSample(round, name, sample);
    return sample;
  });
}

/**
 * Runs all candidates at the same time in each round. That suits releases of one program, which differ less
 * than a shared machine's speed does from second to second.
 */
export async function runRoundsAtOnce<Measured>(
  candidates: readonly string[],
  rounds: number,
  run: (name: string, round: number) => Promise<Measured>,
): Promise<ReadonlyMap<string, readonly Measured[]>> {
  const samples = new Map<string, Measured[]>(candidates.map((name) => [name, []]));
  for (let round = 1; round <= rounds; round++) {
    const runs = rotateCandidatesForRound(round, candidates).map(async (name) => {
      const sample = await run(name, round);
      samples.get(name)?.push(sample);
    });
    await Promise.all(runs);
  }
  return samples;
}

/** Like `runRoundsAtOnce`, and prints each sample. */
export function runSimultaneousRounds<Measured extends ThroughputSample>(
  candidates: readonly string[],
  rounds: number,
  run: (name: string) => Promise<Measured>,
): Promise<ReadonlyMap<string, readonly Measured[]>> {
  return runRoundsAtOnce(candidates, rounds, async (name, round) => {
    const sample = await run(name);
    printThroughputSample(round, name, sample);
    return sample;
  });
}

export function printThroughputSample(round: number, name: string, sample: ThroughputSample): void {
  const perS = Math.round(sample.perS).toLocaleString('en');
  console.log(`round ${round} ${name.padEnd(32)} ${perS.padStart(9)}/s ${sample.cpuUs.toFixed(1)} us`);
}

export function throughputSummaryRows(
  samples: ReadonlyMap<string, readonly ThroughputSample[]>,
  reference: string,
): ThroughputSummaryRow[] {
  const against = samples.get(reference) ?? [];
  return [...samples].map(([name, own]) => ({
    name,
    perS: median(own.map((sample) => sample.perS)),
    cpuUs: median(own.map((sample) => sample.cpuUs)),
    ratio: medianRatio(own, against, ({ perS }) => perS),
    cpuRatio: medianRatio(own, against, ({ cpuUs }) => cpuUs),
  }));
}

/** Divides a figure of each sample by that of the reference in the same round, and returns the median. */
export function medianRatio<Sample>(
  samples: readonly Sample[],
  reference: readonly Sample[],
  figureOf: (sample: Sample) => number,
): number {
  const referenceFigures = reference.map(figureOf);
  return median(samples.map((sample, round) => figureOf(sample) / (referenceFigures[round] ?? Number.NaN)));
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1
    ? (sorted[middle] as number)
    : ((sorted[middle - 1] as number) + (sorted[middle] as number)) / 2;
}

import { appendFileSync, readFileSync } from 'node:fs';

/** The hash of all events of one run. A refactoring that changes no behaviour leaves it as it was. */
export interface SeedHash {
  readonly seed: number;
  readonly traceHash: string;
}

/** Recorded hashes, by scenario and seed. */
export type HashRecording = ReadonlyMap<string, ReadonlyMap<number, string>>;

/** The number of seeds that a comparison lists of each kind. */
const listedSeedsMax = 20;

/** Adds a line `scenario seed hash` to the file for each run. */
export function recordHashes(path: string, scenario: string, hashes: readonly SeedHash[]): void {
  const lines = hashes.map(({ seed, traceHash }) => `${scenario} ${seed} ${traceHash}\n`);
  appendFileSync(path, lines.join(''));
}

/** Throws if the file is missing or was not written by `recordHashes`. */
export function readHashRecording(path: string): HashRecording {
  const recording = new Map<string, Map<number, string>>();
  for (const [index, line] of readFileSync(path, 'utf8').split('\n').entries()) {
    if (line === '') continue;

    const [, scenario, seed, traceHash] = /^(\S+) (\d+) ([0-9a-f]{16})$/.exec(line) ?? [];
    if (scenario === undefined || traceHash === undefined) {
      throw new Error(`${path}:${index + 1}: "${line}" is no scenario, seed and hash.`);
    }
    const hashes = recording.get(scenario) ?? new Map<number, string>();
    recording.set(scenario, hashes.set(Number(seed), traceHash));
  }
  return recording;
}

/** Prints the result of the comparison. Returns true if every run has its recorded hash. */
export function compareHashes(
  recording: HashRecording,
  scenario: string,
  hashes: readonly SeedHash[],
  print: (line: string) => void,
): boolean {
  const changed: number[] = [];
  const unrecorded: number[] = [];
  for (const { seed, traceHash } of hashes) {
    const recorded = recording.get(scenario)?.get(seed);
    if (recorded === undefined) unrecorded.push(seed);
    else if (recorded !== traceHash) changed.push(seed);
  }

  const equal = hashes.length - changed.length - unrecorded.length;
  print(`  ${scenario}: ${equal} of ${hashes.length} traces are as recorded`);
  if (changed.length > 0) print(`  ${scenario}: seeds with another trace: ${listSeeds(changed)}`);
  if (unrecorded.length > 0) print(`  ${scenario}: seeds that are not recorded: ${listSeeds(unrecorded)}`);
  return equal === hashes.length;
}

function listSeeds(seeds: readonly number[]): string {
  const listed = seeds.slice(0, listedSeedsMax).join(' ');
  return seeds.length > listedSeedsMax ? `${listed} and ${seeds.length - listedSeedsMax} more` : listed;
}

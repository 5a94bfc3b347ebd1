import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { LoadContext } from 'holdfast/topology';
import { runToystoreLoadTestCommand } from '../command.ts';
import type { FakeToystore } from './store.ts';

export interface LoadTestCommandResult {
  readonly code: number;
  /** Standard output, and standard error. */
  readonly out: string;
  readonly err: string;
  readonly progress: readonly number[];
  readonly killed: readonly string[];
  readonly files: Readonly<Record<'latency-by-p.svg' | 'latency-over-time.svg' | 'results.json', string>>;
}

export interface LoadTestCommandOptions {
  readonly interrupted?: AbortSignal;
  /** Whether `holdfast up` runs. */
  readonly running?: boolean;
}

/** Runs the load generator as `holdfast load toystore` does, against a fake of the running system. */
export async function runLoadTestCommand(
  store: FakeToystore,
  options: LoadContext['options'],
  { interrupted = new AbortController().signal, running = true }: LoadTestCommandOptions = {},
): Promise<LoadTestCommandResult> {
  const [out, err, progress, killed]: [string[], string[], number[], string[]] = [[], [], [], []];
  const dataFolder = mkdtempSync(path.join(tmpdir(), 'holdfast-toystore-load-'));
  try {
    const code = await runToystoreLoadTestCommand({
      args: [],
      // The fake store has no catalog that an uncached front end could query.
      options: running ? { cache: 'on', ...options } : options,
      interrupted,
      addressOf: () => store.address,
      addressesOf: () => [store.address],
      instancesOf: () => (running ? store.replicas : []),
      registries: [],
      clusterKey: undefined,
      dataFolder,
      running,
      kill: async (instance) => {
        killed.push(instance);
      },
      progress: (share) => progress.push(share),
      print: (line) => out.push(line),
      complain: (line) => err.push(line),
    });
    const file = (name: string): string =>
      readFileSync(path.join(dataFolder, 'load/toystore', name), 'utf8');
    const files = {
      'latency-by-p.svg': file('latency-by-p.svg'),
      'latency-over-time.svg': file('latency-over-time.svg'),
      'results.json': file('results.json'),
    };
    return { code, out: out.join('\n'), err: err.join('\n'), progress, killed, files };
  } finally {
    rmSync(dataFolder, { recursive: true });
  }
}

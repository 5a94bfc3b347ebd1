import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { runLoadGeneratorProgram } from '../measure/load.ts';
import { requireProgram } from '../measure/programs.ts';

const source = path.join(import.meta.dirname, 'paced.c');

export interface FixedRateLoadOptions {
  readonly port: number;
  readonly path: string;
  readonly header: string;
  readonly connections: number;
  readonly perS: number;
  readonly warmupMs: number;
  readonly measuredMs: number;
}

/** Latencies from a request's due time to the end of its response. */
export interface FixedRateLoadResult {
  readonly answered: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

/** An open-loop load at a fixed rate. wrk, in contrast, waits for each response. */
export class FixedRateLoad {
  readonly #program: string;

  private constructor(program: string) {
    this.#program = program;
  }

  static compile(folder: string): FixedRateLoad {
    requireProgram('gcc', 'gcc libc6-dev');
    const program = path.join(folder, 'paced');
    execFileSync('gcc', ['-O2', '-std=c11', '-Wall', '-Wextra', '-Werror', '-o', program, source, '-lm'], {
      stdio: 'inherit',
    });
    return new FixedRateLoad(program);
  }

  run({
    port,
    path,
    header,
    connections,
    perS,
    warmupMs,
    measuredMs,
  }: FixedRateLoadOptions): Promise<FixedRateLoadResult> {
    const words = [port, path, header, connections, perS.toFixed(0), warmupMs, measuredMs];
    return runLoadGeneratorProgram(this.#program, words.map(String));
  }
}

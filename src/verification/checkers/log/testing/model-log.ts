import { must, Prng } from '../../../../foundation/std/index.ts';
import {
  type AtomicObject,
  type HistoryGeneratorOptions,
  simulateAtomicHistory,
} from '../../linearizable/testing/atomic-object.ts';
import type { Append, LogEntry, LogHistory, NumberRead } from '../history.ts';

type LogInput = { readonly append: string } | { readonly read: number };

/** A sequential log that refuses some appends. */
export class SequentialLogModel implements AtomicObject<LogInput, number | string | null> {
  readonly entries: LogEntry[] = [];
  readonly #contents: number;
  readonly #refusedShare: number;
  readonly #prng: Prng;

  constructor(seed: number, contents: number, refusedShare: number) {
    this.#contents = contents;
    this.#refusedShare = refusedShare;
    this.#prng = new Prng(seed);
  }

  input(prng: Prng): LogInput {
    if (prng.chance(0.35)) return { read: prng.below(this.entries.length + 3) };
    return { append: `toy ${prng.below(this.#contents)}` };
  }

  apply(asked: LogInput): number | string | null {
    if ('read' in asked) return this.entries[asked.read]?.content ?? null;
    if (this.#prng.chance(this.#refusedShare)) return 'failed';
    return this.entries.push({ number: this.entries.length, content: asked.append }) - 1;
  }
}

/** Generates a correct history of such a log, with the final contents of three replicas. */
export function generateValidLogHistory(
  options: HistoryGeneratorOptions,
  contents: number,
  refusedShare: number,
): LogHistory {
  const log = new SequentialLogModel(options.seed, contents, refusedShare);
  const appends: Append[] = [];
  const reads: NumberRead[] = [];
  for (const { client, callMs, input, answer } of simulateAtomicHistory(log, options)) {
    if ('append' in input)
      appends.push({ client, callMs, input: input.append, answer: answer as Append['answer'] });
    else reads.push({ client, callMs, input: input.read, answer: answer as NumberRead['answer'] });
  }
  const finals = ['1', '2', '3'].map((replica) => ({
    replica: `replica ${replica}`,
    entries: log.entries,
  }));
  return { appends, reads, finals };
}

/** Generates a short history with few distinct contents, so that appends can be confused. */
export function generateShortLogHistory(seed: number): LogHistory {
  const prng = new Prng(seed);
  const options = {
    seed: prng.u32(),
    clients: 1 + prng.below(4),
    operations: 3 + prng.below(7),
    lostShare: prng.chance(0.4) ? 0 : 0.3,
    takesMsMax: 1 + prng.below(12),
  };
  return generateValidLogHistory(options, 1 + prng.below(4), prng.chance(0.5) ? 0 : 0.2);
}

export function pickRandom<T>(prng: Prng, list: readonly T[]): T {
  return must(list[prng.below(list.length)], 'one of them');
}

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeError } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';
import { pageOf } from './page.ts';
import type { Played } from './simulation.ts';
import type { StoryEvent } from './world.ts';

/** A seed broke the workload or the invariant. The message has the story, and `cause` is what was thrown. */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure';
  readonly seed: number;
  /** The faults that the failure was reduced to. */
  readonly faults: readonly string[];
  /** The file with the sequence diagram, unless it could not be written. */
  readonly page: string | undefined;

  constructor(
    seed: number,
    message: string,
    cause: unknown,
    faults: readonly string[] = [],
    page?: string,
  ) {
    super(message, { cause });
    this.seed = seed;
    this.faults = faults;
    this.page = page;
  }
}

export function reportFailure(
  seed: number,
  { run, failure }: Played,
  folder: string,
  advice: string,
): SimulationFailure {
  const { story } = run.world;
  const faults = story.filter(({ type }) => type === 'fault').map(({ from, text }) => `${from} ${text}`);
  const title = `Seed ${seed} fails${faults.length === 0 ? ' without any fault' : ''}`;
  const reason = describeError(failure?.error);
  let page: string | undefined = join(folder, `seed-${seed}.html`);
  let pageLine = `The whole run is in ${page}`;
  try {
    mkdirSync(folder, { recursive: true });
    writeFileSync(page, pageOf(title, reason, advice, story));
  } catch (error) {
    pageLine = `The page of the whole run could not be written: ${describeError(error)}`;
    page = undefined;
  }
  const lines = [`${title}: ${reason}`, ...linesOf(story), pageLine, advice];
  return new SimulationFailure(seed, lines.join('\n'), failure?.error, faults, page);
}

/**
 * Shows each fault with what led to it, and then as much of what followed as fits; without faults, the end.
 */
function linesOf(story: readonly StoryEvent[]): string[] {
  const turns = story.flatMap(({ type }, index) => (type === 'fault' ? [index] : []));
  const shown = new Set(turns.length > 0 ? turns : [...story.keys()].slice(-limits.storyLines));
  for (let distance = 1; shown.size < limits.storyLines && distance < story.length; distance++) {
    for (const turn of turns) {
      if (distance <= limits.storyLinesBefore) shown.add(turn - distance);
      shown.add(turn + distance);
    }
  }
  const who = ({ from, to }: StoryEvent): string => (to === undefined ? from : `${from} > ${to}`);
  const width = Math.max(...story.filter((_, index) => shown.has(index)).map((event) => who(event).length));
  const lines: string[] = [];
  let skipped = 0;
  for (const [index, event] of [...story, undefined].entries()) {
    if (event !== undefined && !shown.has(index)) {
      skipped += 1;
      continue;
    }
    if (skipped > 0) lines.push(`  (${skipped} events without faults)`);
    skipped = 0;
    if (event === undefined) break;
    const time = (event.atMs / 1_000).toFixed(3).padStart(7);
    const mark = event.type === 'fault' ? '!' : ' ';
    const line = `${mark} ${time} s  ${who(event).padEnd(width)}  ${event.text}`;
    lines.push(line.replaceAll(/\p{Cc}+/gu, ' ').slice(0, limits.storyWidth));
  }
  return lines;
}

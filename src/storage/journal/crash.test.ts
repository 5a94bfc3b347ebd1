import { describe, expect, it } from 'vitest';
import type { CrashKind } from '../../verification/simulator/index.ts';
import { calm, createSimulation, type Simulation } from '../../verification/simulator/index.ts';
import { JournalUnderTest } from './testing/subject.ts';

interface Play {
  readonly simulation: Simulation;
  readonly subject: JournalUnderTest;
  /** Whether the workload has finished. */
  ended(): boolean;
}

/** A workload of single and batched appends across several segments, with snapshots in between. */
function play(seed: number): Play {
  const simulation = createSimulation({ seed, profile: calm, transcriptLines: 3 });
  let turns = 0;
  const subject: JournalUnderTest = new JournalUnderTest({
    simulation,
    segmentBytes: 512,
    olderSnapshots: seed % 2 === 0 ? 0 : 1,
    rots: false,
    work: (_, host) => {
      const turn = (): void => {
        turns++;
        for (let count = 1 + (turns % 3); count > 0; count--) subject.append(120);
        if (turns % 4 === 0) subject.snapshot(5);
        if (turns < 12) host.clock.setTimer(1, turn);
      };
      turn();
    },
  });
  return { simulation, subject, ended: () => turns >= 12 && subject.settled };
}

/**
 * Restarts after a crash, and cuts the power after `cutAfter` events and again once the journal is idle.
 * After that, no data remains that was readable but never durable.
 */
function recover({ simulation, subject }: Play, cutAfter: number): string | undefined {
  subject.host.restart();
  for (let events = 0; events < cutAfter; events++) simulation.step();
  const rest = (): boolean => simulation.runUntil(() => subject.settled, 60_000);
  for (let cut = 0; cut < 2; cut++) {
    subject.host.crash('power');
    subject.host.restart();
    if (!rest()) return subject.problem ?? 'It does not open again.';
  }
  return subject.problem;
}

describe('a journal crash at any moment', () => {
  const seeds = [1, 2];
  it.each<CrashKind>(['power', 'process'])('loses no durable record (%s crash)', (kind) => {
    let crashes = 0;
    for (const seed of seeds) {
      for (let moment = 1; ; moment++) {
        const story = play(seed);
        for (let events = 0; events < moment; events++) story.simulation.step();
        if (story.ended()) break;
        story.subject.host.crash(kind);
        const problem = recover(story, (moment * 7) % 60);
        expect(problem, `seed ${seed}, event ${moment}`).toBe(undefined);
        crashes++;
      }
    }
    // This many crash points are enough to interrupt every disk operation, both while it runs and at its
    // completion.
    expect(crashes).toBeGreaterThan(200);
  });

  it('loses nothing between the rename of a snapshot and the directory sync', () => {
    let crashes = 0;
    for (let moment = 1; ; moment++) {
      const reach = (): Play => {
        const story = play(2);
        for (let events = 0; events < moment; events++) story.simulation.step();
        return story;
      };
      const reached = reach();
      if (reached.ended()) break;
      // After a process crash the rename is visible, but a later power cut may still undo it.
      if (!reached.simulation.transcript().some((line) => line.includes('rename'))) continue;
      for (let cutAfter = 0; cutAfter < 60; cutAfter++) {
        const story = reach();
        story.subject.host.crash('process');
        expect(recover(story, cutAfter), `event ${moment}, cut after ${cutAfter}`).toBe(undefined);
        crashes++;
      }
    }
    expect(crashes).toBeGreaterThan(400);
  });

  it('control case: without a crash, the workload finishes and takes snapshots', () => {
    const story = play(1);
    expect(story.simulation.runUntil(story.ended, 10_000)).toBe(true);
    expect(story.subject.problem).toBe(undefined);
    expect(story.subject.snapshots).toBeGreaterThan(1);
  });
});

import type { LogBuffers } from 'holdfast/replicated-log';
import type { Prng } from 'holdfast/std';

/** The parameters of one run. */
export interface Plan {
  readonly size: number;
  readonly clients: number;
  /** Mean time between two requests of a client. */
  readonly thinkMs: number;
  /** Share of the requests that only read. */
  readonly readChance: number;
  /** How often a client stays with a replica that has failed it. */
  readonly stayChance: number;
  /** Small ones are full now and then: who lags is sent a snapshot. */
  readonly buffers: Partial<LogBuffers>;
  /** Mean time between changes of the members; 0 for none. */
  readonly changeEveryMs: number;
  /**
   * Most leaders are killed so soon after they were elected, before what they have begun is over: the story
   * of the paper's figure 8. 0: none is.
   */
  readonly leaderLifeMs: number;
}

export function drawPlan(prng: Prng): Plan {
  const leaderLifeMs = prng.chance(0.3) ? 2 + prng.below(60) : 0;
  return {
    leaderLifeMs,
    size: prng.chance(0.25) ? 5 : 3,
    clients: 1 + prng.below(5),
    thinkMs: [20, 100, 500][prng.below(3)] ?? 100,
    readChance: [0, 0.3, 0.8][prng.below(3)] ?? 0.3,
    stayChance: prng.fraction() * 0.5,
    buffers: prng.chance(0.6) || leaderLifeMs > 0 ? drawBuffers(prng, leaderLifeMs > 0) : {},
    changeEveryMs: prng.chance(0.25) ? 2_000 + prng.below(8_000) : 0,
  };
}

function drawBuffers(prng: Prng, areTiny: boolean): Partial<LogBuffers> {
  return {
    batchBytesMax: areTiny ? 1 : 1 + prng.below(400),
    messagesInFlightMax: areTiny ? 1 : 1 + prng.below(5),
    trailingEntriesMax: prng.below(20),
    journalBytesMin: 500 * (1 + prng.below(20)),
    requestsMax: 1_000,
  };
}

/**
 * Nothing but leaders that are killed before what they have begun is over, on a network slower than its
 * disks: the one way to some mistakes, which runs of all kinds meet once in many thousand.
 */
export function shortLivedLeaders(prng: Prng): Plan {
  const buffers = { batchBytesMax: 1, messagesInFlightMax: 1 };
  const life = { leaderLifeMs: 5 + prng.below(30), changeEveryMs: 0 };
  return { ...drawPlan(prng), ...life, size: 3, thinkMs: 100, readChance: 0, buffers };
}

import type { Prng } from 'holdfast/std';
import type { LogBuffers } from '../../../src/storage/replicated-log/index.ts';
import { groupFaults } from '../group-fault-schedule.ts';
import { idleOperator, type OperatorPlan } from './operator-plan.ts';

/** Each fault gets one run in eight. */
const logFaults = [...groupFaults, 'hung-disk', 'slow-learner'] as const;

type LogFault = (typeof logFaults)[number];

/** A disk with such flushes is never idle while clients write. */
const busyFlushMs = 200;

export const logStories = ['wiped-majority', 'renumbered', 'large-results'] as const;

export type LogStory = (typeof logStories)[number];

/** The parameters of one run. */
export interface RaftScenarioParameters {
  readonly size: number;
  readonly clients: number;
  /** Mean time between two requests of a client. */
  readonly thinkMs: number;
  /** Share of the requests that only read. */
  readonly readChance: number;
  /** The probability that a client stays with a replica after a failed request. */
  readonly stayChance: number;
  /** Small buffers fill up occasionally, so that lagging followers are sent snapshots. */
  readonly buffers: Partial<LogBuffers>;
  /** Mean time between membership changes; 0 for none. */
  readonly changeEveryMs: number;
  /**
   * Most leaders are killed this soon after their election, before their entries commit, as in figure 8 of
   * the Raft paper. 0 disables it.
   */
  readonly leaderLifeMs: number;
  /** See `ReplicaGroupFaults` and `SingleDiskFaults`. */
  readonly groupFault: LogFault | undefined;
  readonly operator: OperatorPlan;
  /** See `LogOperatorOptions`. */
  readonly replacementFlushMs: number | undefined;
  readonly story?: LogStory;
}

export function randomRaftParameters(prng: Prng, operator = idleOperator): RaftScenarioParameters {
  const leaderLifeMs = prng.chance(0.3) ? 2 + prng.below(60) : 0;
  const groupFault = logFaults[prng.below(8)];
  const usualSize = prng.chance(0.25) ? 5 : 3;
  const replacementFlushMs = operator.rollsOut && prng.chance(0.5) ? busyFlushMs : undefined;
  const hasSlowDisk =
    groupFault === 'slow-flushes' || groupFault === 'slow-learner' || replacementFlushMs !== undefined;
  return {
    operator,
    replacementFlushMs,
    leaderLifeMs,
    groupFault,
    size: groupFault === 'slow-learner' ? 5 : (operator.size ?? usualSize),
    clients: 1 + prng.below(5),
    thinkMs: [20, 100, 500][prng.below(3)] ?? 100,
    readChance: [0, 0.3, 0.8][prng.below(3)] ?? 0.3,
    stayChance: prng.fraction() * 0.5,
    buffers: prng.chance(0.6) || leaderLifeMs > 0 ? drawBuffers(prng, leaderLifeMs > 0, hasSlowDisk) : {},
    changeEveryMs: prng.chance(0.25) || operator.shrinks ? 2_000 + prng.below(8_000) : 0,
  };
}

export function storyParameters(prng: Prng, story: LogStory): RaftScenarioParameters {
  const groupFault = story === 'wiped-majority' ? story : undefined;
  const plan = { ...randomRaftParameters(prng), story, groupFault, leaderLifeMs: 0, changeEveryMs: 0 };
  if (story !== 'large-results') return plan;

  // A result has one or two bytes.
  return { ...plan, buffers: { ...plan.buffers, requestBytesMax: 1 + prng.below(20) } };
}

function drawBuffers(prng: Prng, areTiny: boolean, hasSlowDisk: boolean): Partial<LogBuffers> {
  const batches = {
    batchBytesMax: areTiny ? 1 : 1 + prng.below(400),
    messagesInFlightMax: areTiny ? 1 : 1 + prng.below(5),
  };
  return {
    // With one entry in each slow flush, the clients' backlog would outlast the run.
    ...(hasSlowDisk ? {} : batches),
    trailingEntriesMax: prng.below(20),
    journalBytesMin: 500 * (1 + prng.below(20)),
    requestsMax: 1_000,
  };
}

/**
 * A plan whose only fault is leaders killed soon after election, on a network slower than the disks. It
 * reliably exposes bugs that general runs hit once in many thousands.
 */
export function shortLivedLeaderParameters(prng: Prng): RaftScenarioParameters {
  const buffers = { batchBytesMax: 1, messagesInFlightMax: 1 };
  const life = { leaderLifeMs: 5 + prng.below(30), changeEveryMs: 0, groupFault: undefined };
  return { ...randomRaftParameters(prng), ...life, size: 3, thinkMs: 100, readChance: 0, buffers };
}

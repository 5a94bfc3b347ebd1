/**
 * The faults of a run and their rates. Chances are in [0, 1]; an `...EveryMs` is the mean time between two
 * such faults anywhere in the simulation, and 0 means never.
 */
export interface FaultProfile {
  readonly network: NetworkProfile;
  readonly disk: DiskProfile;
  readonly clock: ClockProfile;
  readonly schedule: FaultSchedule;
}

export interface NetworkProfile {
  readonly latencyMsMin: number;
  readonly latencyMsMax: number;
  readonly lossChance: number;
  /** The chance that a packet is delivered a second time, up to `strayMsMax` later. */
  readonly duplicateChance: number;
  /** The chance that a packet is delayed by up to `strayMsMax`, so that later ones overtake it. */
  readonly reorderChance: number;
  readonly strayMsMax: number;
  /** The chance that a stream's bytes are split into packets at a random position. */
  readonly splitChance: number;
  /** A stream that gets no acknowledgement for this long is aborted. */
  readonly silenceMsMax: number;
}

export interface DiskProfile {
  readonly latencyMsMin: number;
  readonly latencyMsMax: number;
  readonly readFailureChance: number;
  /** The chance that a write fails, in which case any part of it may have been written. */
  readonly writeFailureChance: number;
  /**
   * The chance that a sync fails. It may then drop the data that it should have made durable, and a later
   * sync does not bring that back.
   */
  readonly syncFailureChance: number;
  /** The capacity of the disk, in whole blocks; 0 is unlimited. */
  readonly roomBytes: number;
  /** Overwrites need free space too, as on copy-on-write file systems (Btrfs, ZFS). */
  readonly copiesOnWrite: boolean;
}

/** The errors of clocks. Each machine draws its own offset and drift once, within these bounds. */
export interface ClockProfile {
  /** The maximum initial offset of a wall clock, in either direction. */
  readonly offsetMsMax: number;
  /** The maximum drift of a clock: 0.001 is one millisecond per second. */
  readonly driftMax: number;
}

export interface FaultSchedule {
  readonly partitionEveryMs: number;
  readonly partitionMsMax: number;
  /** Share of the partitions in which packets still pass one way. */
  readonly asymmetricChance: number;
  readonly clogEveryMs: number;
  readonly clogMsMax: number;
  readonly crashEveryMs: number;
  readonly downMsMax: number;
  /** Share of the crashes that are power cuts; the others end the process only (kill -9). */
  readonly powerChance: number;
  /** The maximum number of hosts that may be down at the same time. */
  readonly downHostsMax: number;
  readonly pauseEveryMs: number;
  readonly pauseMsMax: number;
  readonly clockJumpEveryMs: number;
  readonly clockJumpMsMax: number;
  readonly diskFullEveryMs: number;
  readonly diskFullMsMax: number;
  /** The mean time between corruptions of a file's sector. */
  readonly corruptEveryMs: number;
  /** The most hosts whose disks may be corrupted, wiped or restored in one run. */
  readonly damagedHostsMax: number;
  /** The chance that a power cut replaces the disk with an empty one. */
  readonly wipeChance: number;
  /** The chance that a power cut replaces the disk with an earlier copy of itself. */
  readonly restoreChance: number;
}

export const calmSchedule: FaultSchedule = {
  partitionEveryMs: 0,
  partitionMsMax: 0,
  asymmetricChance: 0,
  clogEveryMs: 0,
  clogMsMax: 0,
  crashEveryMs: 0,
  downMsMax: 0,
  powerChance: 0,
  downHostsMax: 0,
  pauseEveryMs: 0,
  pauseMsMax: 0,
  clockJumpEveryMs: 0,
  clockJumpMsMax: 0,
  diskFullEveryMs: 0,
  diskFullMsMax: 0,
  corruptEveryMs: 0,
  damagedHostsMax: 0,
  wipeChance: 0,
  restoreChance: 0,
};

/** A profile without faults, in which operations only have latency. */
export const calm: FaultProfile = {
  network: {
    latencyMsMin: 0.2,
    latencyMsMax: 1,
    lossChance: 0,
    duplicateChance: 0,
    reorderChance: 0,
    strayMsMax: 0,
    splitChance: 0,
    silenceMsMax: 10_000,
  },
  disk: {
    latencyMsMin: 0.05,
    latencyMsMax: 0.5,
    readFailureChance: 0,
    writeFailureChance: 0,
    syncFailureChance: 0,
    roomBytes: 0,
    copiesOnWrite: false,
  },
  clock: { offsetMsMax: 0, driftMax: 0 },
  schedule: calmSchedule,
};

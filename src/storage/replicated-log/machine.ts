/**
 * A state machine that every replica runs, fed with the same commands in the same order (Schneider,
 * "Implementing Fault-Tolerant Services Using the State Machine Approach", 1990). It must be deterministic:
 * no clock, no randomness, no input but the commands.
 */
export interface StateMachine {
  /**
   * Applies a committed command. `index` is its position in the log: unique and increasing, with gaps. The
   * result goes to the proposer, and has at most 64 KiB.
   */
  apply(command: Uint8Array, index: number): Uint8Array;
  /**
   * The state as it is now, to be read chunk by chunk later on (1 byte to 1 MiB each, undefined at the end),
   * while further commands are applied: none of them may show.
   */
  snapshot(): () => Uint8Array | undefined;
  /** Replaces the state by that of a snapshot; by the empty one, if there are no chunks. */
  restore(chunks: readonly Uint8Array[]): void;
}

/**
 * The interface for random numbers. In the simulator it is seeded; on a real host it is suitable for secrets.
 */
export interface Random {
  /** A whole number in [0, 2^32). */
  u32(): number;
  /** A number in [0, 1), with 32 random bits. */
  fraction(): number;
  /** Returns random bytes in a new array, which the caller owns. */
  bytes(count: number): Uint8Array;
}

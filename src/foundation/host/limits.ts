/** Limits of a host. */
export const limits = {
  /** Faults a drill may have injected at the same time. */
  faultsMax: 100,
  /** Bytes queued on one connection before `write` signals backpressure. */
  connectionQueueBytesMax: 1024 * 1024,
} as const;

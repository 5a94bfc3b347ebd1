/**
 * A write that a join of 0.8.0 or earlier set aside, because its key might have been deleted.
 * @internal
 */
export interface Quarantined {
  readonly key: string;
  readonly value: string;
  readonly stamp: number;
  readonly dot: string;
}

/** The writes quarantined when a replica rejoined as this incarnation. */
export interface QuarantinedWrites {
  readonly origin: string;
  readonly writes: readonly Quarantined[];
}

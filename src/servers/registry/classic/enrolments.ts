/** An instance that was registered in the classic form: it holds no lease and is probed instead. */
export interface Enrolment {
  readonly service: string;
  /** Made of service, host and port, so unique by itself. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /**
   * New with each registration: what is removed late must not take a later registration with it. The first
   * incarnation that the instance is listed by.
   */
  readonly incarnation: string;
}

/**
 * The port that persists enrolments across restarts. Several registries may share one implementation. No
 * method rejects or throws, and concurrent changes take effect one after another.
 */
export interface Enrolments {
  /** All of them, in any order. */
  list(): Promise<KeptOutcome>;
  /**
   * Keeps one, in the place of one with the same id. `added` means durable; after any other result the one
   * before is still there. (Where that could not be brought back, or is not known, `failed` says so.)
   */
  add(enrolment: Enrolment): Promise<AddOutcome>;
  /** Gives one up, durably; one of the same id and another incarnation is left alone. */
  remove(enrolment: Pick<Enrolment, 'id' | 'incarnation'>): Promise<RemovalOutcome>;
}

export type KeptOutcome =
  | { readonly result: 'kept'; readonly enrolments: readonly Enrolment[] }
  | StorageFailure;

export type AddOutcome =
  | { readonly result: 'added' }
  /** There are `enrolmentsMax` already, and none of this id among them. */
  | { readonly result: 'full' }
  | StorageFailure;

export type RemovalOutcome =
  | { readonly result: 'removed' }
  | { readonly result: 'absent' }
  | StorageFailure;

export interface StorageFailure {
  readonly result: 'failed';
  /** True if storage is full. Otherwise the failure may be transient. */
  readonly noRoom: boolean;
  /** The outcome is unknown: the request was sent, and no response arrived. */
  readonly isUnsure?: true;
  /** One sentence for users, without the full stop, that says what failed and where. */
  readonly why: string;
}

/** A stored registration from `POST /register`. Such an instance holds no lease, and is probed instead. */
export interface StoredInstanceRegistration {
  readonly service: string;
  /** Derived from service, host and port, and therefore unique. */
  readonly id: string;
  readonly host: string;
  readonly port: number;
  /**
   * New for each registration, so that a late removal cannot remove a later registration. It is also the
   * first incarnation under which the instance is listed.
   */
  readonly incarnation: string;
}

/**
 * The interface that persists registrations from `POST /register` across restarts. Several registries may
 * share one implementation. No method rejects or throws, and concurrent changes take effect one after
 * another.
 */
export interface RegistrationStore {
  /** Lists all registrations, in any order. */
  list(): Promise<ListRegistrationsOutcome>;
  /**
   * Stores a registration, replacing any with the same id. `added` means that it is durable. After any other
   * result the previous registration remains, unless `failed` says that it could not be restored or that the
   * outcome is unknown.
   */
  add(enrolment: StoredInstanceRegistration): Promise<AddRegistrationOutcome>;
  /** Durably removes a registration, unless the stored registration has a different incarnation. */
  remove(
    enrolment: Pick<StoredInstanceRegistration, 'id' | 'incarnation'>,
  ): Promise<RemoveRegistrationOutcome>;
}

export type ListRegistrationsOutcome =
  { readonly result: 'kept'; readonly enrolments: readonly StoredInstanceRegistration[] } | StorageFailure;

export type AddRegistrationOutcome =
  | { readonly result: 'added' }
  /** The limit of `enrolmentsMax` is reached, and no registration has this id. */
  | { readonly result: 'full' }
  | StorageFailure;

export type RemoveRegistrationOutcome =
  { readonly result: 'removed' } | { readonly result: 'absent' } | StorageFailure;

export interface StorageFailure {
  readonly result: 'failed';
  /** True if storage is full. Otherwise the failure may be transient. */
  readonly noRoom: boolean;
  /** The outcome is unknown: the request was sent, and no response arrived. */
  readonly isUnsure?: true;
  /** One sentence for users, without the full stop, that says what failed and where. */
  readonly why: string;
}

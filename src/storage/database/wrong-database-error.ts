import { HoldfastError } from '../../foundation/std/index.ts';

/** A service must not open this database, because its data is elsewhere. Waiting does not help. */
export class WrongDatabaseError extends HoldfastError {
  constructor(message: string) {
    super('failed_precondition', message);
  }
}

/** What a PostgreSQL database must have before a service may write to it. */
export interface PostgresExpectations {
  /** Thrown if the database has nothing of the service. */
  readonly refusalIfNew?: HoldfastError | undefined;
  /** `refusal` is thrown unless the restore with this id has filled the database. */
  readonly restore?: { readonly id: string; readonly refusal: HoldfastError } | undefined;
}

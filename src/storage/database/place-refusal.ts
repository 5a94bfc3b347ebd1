import { HoldfastError } from '../../foundation/std/index.ts';

/** A service must not open this database, because its data is elsewhere. Waiting does not help. */
export class PlaceRefusal extends HoldfastError {
  constructor(message: string) {
    super('failed_precondition', message);
  }
}

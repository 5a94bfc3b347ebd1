import { HoldfastError } from '../../foundation/std/index.ts';

/** The operation had no effect because of the database, not because of the statement. */
export class DatabaseUnavailable extends HoldfastError {
  /** Whether another attempt may succeed at once: after a conflict, a lost connection or a failover. */
  readonly isTransient: boolean;

  constructor(cause: unknown, { isTransient }: { readonly isTransient: boolean }) {
    const text = 'The database cannot be used right now: try again in a moment.';
    super('unavailable', text, { cause, retryAfterMs: 1_000 });
    this.isTransient = isTransient;
  }
}

/** A write was sent, and it could not be established whether it committed. */
export class OutcomeUnknown extends HoldfastError {
  constructor(cause: unknown) {
    const text =
      'The database did not confirm the change: check whether it was stored before repeating it.';
    super('deadline_exceeded', text, { cause, retryable: false });
  }
}

/** Whether the error means that a write may or may not have committed. Callers receive it as HTTP 504. */
export const isOutcomeUnknown = (error: unknown): error is HoldfastError => error instanceof OutcomeUnknown;

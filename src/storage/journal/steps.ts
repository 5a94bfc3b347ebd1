import type { DiskFailure, DiskOutcome, Done } from '../../foundation/host/index.ts';

type Operation = (done: Done<unknown>) => void;

/**
 * A sequence of disk operations, written as a generator in which each `yield*` waits for a completion. It is
 * equivalent to a chain of callbacks, but allows loops and `try`. It runs wherever the Disk does, including
 * on virtual time.
 */
export type DiskCoroutine<T> = Generator<Operation, T, DiskOutcome<unknown>>;

/** Thrown inside a `DiskCoroutine` when a disk operation fails. `runDiskCoroutine` always catches it. */
export class DiskStepFailure extends Error {
  override readonly name = 'StepFailure';
  readonly failure: DiskFailure;

  constructor(failure: DiskFailure) {
    super(failure.message);
    this.failure = failure;
  }
}

/** Waits for a disk operation. A failure is thrown into the calling generator. */
export function* awaitDiskOperation<T>(operation: (done: Done<T>) => void): DiskCoroutine<T> {
  const outcome = yield* tryDiskOperation(operation);
  if (outcome.ok) return outcome.value;
  throw new DiskStepFailure(outcome.failure);
}

/** Waits for an operation that may fail. */
export function* tryDiskOperation<T>(operation: (done: Done<T>) => void): DiskCoroutine<DiskOutcome<T>> {
  return (yield operation as Operation) as DiskOutcome<T>;
}

/**
 * Runs a generator of disk operations to its end. Any exception other than a failed operation is a bug, and
 * is rethrown.
 */
export function runDiskCoroutine<T>(steps: DiskCoroutine<T>, done: Done<T>): void {
  const advance = (outcome: DiskOutcome<unknown> | undefined): void => {
    let result: IteratorResult<Operation, T>;
    try {
      result = outcome === undefined ? steps.next() : steps.next(outcome);
    } catch (error) {
      if (!(error instanceof DiskStepFailure)) throw error;
      done({ ok: false, failure: error.failure });
      return;
    }
    if (result.done === true) done({ ok: true, value: result.value });
    else result.value(advance);
  };
  advance(undefined);
}

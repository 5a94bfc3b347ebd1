// Runs `apply` or `query`, and gives its outcome as JSON. A thrown error becomes an outcome too, because a
// command that crashed one replica would crash them all.

import { types } from 'node:util';
import { describeError, HoldfastError, ignore, sendableDetailsOf } from '../../foundation/std/index.ts';
import { replicatedLogLimits } from '../../storage/replicated-log/index.ts';
import { sendableTextOf } from './sendable.ts';

export interface StateMachineOutcome {
  readonly value?: unknown;
  readonly error?: {
    readonly code: string;
    readonly message: string;
    readonly details?: unknown;
    readonly mayHaveExecuted?: boolean;
  };
}

type Warn = (message: string) => void;

const { resultBytesMax } = replicatedLogLimits;

export function commandOutcomeOf(apply: () => unknown, warn: Warn): string {
  const outcome = outcomeOf(apply, warn, (value) => {
    try {
      return exactOutcomeOf(value, (reason) => new TypeError(reason));
    } catch (error) {
      return refusedResult(describeError(error));
    }
  });

  const bytes = Buffer.byteLength(outcome);
  return bytes <= resultBytesMax ? outcome : refusedResult(`(${bytes} bytes) is too large.`);
}

/** The outcome of a command in a log of version 1 or 2: its result is whatever JSON makes of it. */
export function version2CommandOutcomeOf(apply: () => unknown, warn: Warn): string {
  const outcome = outcomeOf(apply, warn, (value) => JSON.stringify({ value }));
  const bytes = Buffer.byteLength(outcome);
  if (bytes <= resultBytesMax) return outcome;

  const message = `The command was applied, but its result (${bytes} bytes) is too large.`;
  return JSON.stringify({ error: { code: 'internal', message } });
}

export function queryOutcomeOf(query: () => unknown, warn: Warn): string {
  const errorOf = (reason: string): Error => new TypeError(`The result of the query ${reason}`);
  return outcomeOf(query, warn, (value) => exactOutcomeOf(value, errorOf));
}

function outcomeOf(run: () => unknown, warn: Warn, encode: (value: unknown) => string): string {
  try {
    const value = run();
    // Nothing awaits a promise, so its rejection would end the process.
    if (types.isPromise(value)) value.catch(ignore);
    return encode(value);
  } catch (error) {
    return errorOutcomeOf(error, warn);
  }
}

function exactOutcomeOf(value: unknown, errorOf: (reason: string) => Error): string {
  if (types.isPromise(value)) throw errorOf('is a promise. The function must be synchronous.');

  const text = sendableTextOf(value, errorOf);
  return text === undefined ? '{}' : `{"value":${text}}`;
}

/** The code is that of a repeat whose result is gone: the command has run, and must not be retried. */
function refusedResult(reason: string): string {
  const message = `The command was applied, but its result ${reason}`.slice(0, 1_000);
  return JSON.stringify({ error: { code: 'already_exists', message, mayHaveExecuted: true } });
}

function errorOutcomeOf(error: unknown, warn: Warn): string {
  const message = describeError(error);
  if (!(error instanceof HoldfastError)) return JSON.stringify({ error: { code: 'internal', message } });

  const { code } = error;
  const details = sendableDetailsOf(error, { error: ({ error: text }) => warn(text) });
  const outcome = JSON.stringify({ error: { code, message, details } });
  if (details === undefined || Buffer.byteLength(outcome) <= resultBytesMax) return outcome;

  warn('The publicDetails of an error are too large for a result, so they are left out.');
  return JSON.stringify({ error: { code, message } });
}

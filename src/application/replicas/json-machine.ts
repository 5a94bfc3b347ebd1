import { describeError, HoldfastError, sendableDetailsOf } from '../../foundation/std/index.ts';
import { replicatedLogLimits, type StateMachine } from '../../storage/replicated-log/index.ts';
import { limits } from './limits.ts';
import { encodeJsonState } from './state-json.ts';
import { StateDisassembly } from './state-parts.ts';
import { decodeState, encodeState } from './state-snapshot.ts';

/**
 * A deterministic state machine. Commands, queries and results must survive `JSON.stringify`. The state
 * is plain data, which may hold Sets, Maps, Dates, bigints, typed arrays and cycles, but no class instance or
 * function.
 */
export interface ReplicatedDefinition<State, Command, Result, Query, View> {
  readonly initial: State;
  /**
   * Changes `state` in place on every replica, so it must use no clock, randomness or I/O. To reject a
   * command, throw before changing `state`.
   */
  apply(state: State, command: Command): Result;
  /** Reads `state` without changing it. */
  query(state: State, query: Query): View;
}

export interface StateMachineOutcome {
  readonly value?: unknown;
  readonly error?: {
    readonly code: string;
    readonly message: string;
    readonly details?: unknown;
    readonly mayHaveExecuted?: boolean;
  };
}

interface StateMachineReports {
  warn(message: string): void;
  error(message: string): void;
}

const plainDataOnly =
  'Keep only plain objects, arrays, Sets, Maps, Dates and typed arrays in replicated state.';

export class JsonStateMachine<State, Command, Query> implements StateMachine {
  readonly #definition: ReplicatedDefinition<State, Command, unknown, Query, unknown>;
  readonly #reports: StateMachineReports;
  #state: State;
  #hasReportedChange = false;
  #hasWarnedOfSize = false;

  /** Throws `invalid_argument` if the initial state holds a class instance or a function. */
  constructor(
    definition: ReplicatedDefinition<State, Command, unknown, Query, unknown>,
    reports: StateMachineReports,
  ) {
    const { changed } = new StateDisassembly(definition.initial);
    if (changed !== undefined) {
      throw new HoldfastError(
        'invalid_argument',
        `A snapshot cannot keep ${changed} of \`initial\`. ${plainDataOnly}`,
      );
    }

    this.#reports = reports;
    this.#definition = definition;
    this.#state = structuredClone(definition.initial);
  }

  apply(bytes: Uint8Array): Uint8Array {
    const [command] = JSON.parse(Buffer.from(bytes).toString()) as [Command];
    const result = Buffer.from(this.#outcomeOf(() => this.#definition.apply(this.#state, command)));
    if (result.length <= replicatedLogLimits.resultBytesMax) return result;

    const message = `The command was applied, but its result (${result.length} bytes) is too large.`;
    return Buffer.from(JSON.stringify({ error: { code: 'internal', message } }));
  }

  query(query: Query): string {
    return this.#outcomeOf(() => this.#definition.query(this.#state, query));
  }

  snapshot(isUpgraded = true): () => Uint8Array | undefined {
    let rest = (isUpgraded ? undefined : encodeJsonState(this.#state)) ?? this.#encode();
    this.#warnOfSize(rest.length);
    return () => {
      const chunk = rest.subarray(0, limits.snapshotChunkBytes);
      rest = rest.subarray(chunk.length);
      return chunk.length === 0 ? undefined : chunk;
    };
  }

  restore(chunks: readonly Uint8Array[]): void {
    const bytes = Buffer.concat(chunks);
    this.#warnOfSize(bytes.length);
    this.#state =
      chunks.length === 0 ? structuredClone(this.#definition.initial) : (decodeState(bytes) as State);
  }

  /** Returns a thrown error as a result, because a command that crashed one replica would crash them all. */
  #outcomeOf(run: () => unknown): string {
    try {
      return JSON.stringify({ value: run() });
    } catch (error) {
      const message = describeError(error);
      if (!(error instanceof HoldfastError))
        return JSON.stringify({ error: { code: 'internal', message } });

      const { code } = error;
      const details = sendableDetailsOf(error, { error: ({ error: text }) => this.#reports.warn(text) });
      const outcome = JSON.stringify({ error: { code, message, details } });
      if (details === undefined || Buffer.byteLength(outcome) <= replicatedLogLimits.resultBytesMax)
        return outcome;

      this.#reports.warn('The publicDetails of an error are too large for a result, so they are left out.');
      return JSON.stringify({ error: { code, message } });
    }
  }

  #warnOfSize(bytes: number): void {
    if (bytes < limits.stateWarningBytes || this.#hasWarnedOfSize) return;
    this.#hasWarnedOfSize = true;
    this.#reports.warn(
      `The replicated state has grown to ${Math.round(bytes / 1e6)} MB. Each snapshot pauses this replica, ` +
        'and a long pause causes an election. Keep the state below 40 MB, or move it to a database.',
    );
  }

  #encode(): Buffer {
    const { bytes, changed } = encodeState(this.#state);
    if (changed !== undefined && !this.#hasReportedChange) {
      this.#hasReportedChange = true;
      this.#reports.error(
        `A snapshot cannot keep ${changed}, so it will differ after a restart. ${plainDataOnly}`,
      );
    }
    return bytes;
  }
}

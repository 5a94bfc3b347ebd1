import type { JsonSchema } from '../../../application/api/schemas/index.ts';
import type { Prng } from '../../../foundation/std/index.ts';
import { stringifyLeniently } from '../primitives/values.ts';
import type { RowsByTable } from '../stores/tables/store.ts';
import type { ApplicationTimer } from './application-timers.ts';
import type { SimulationRun } from './run.ts';

/** Who makes a call. Reports show only the name. */
export interface Caller {
  readonly name: string;
  /** A token that an earlier response carried. */
  readonly token?: string | undefined;
  readonly cookies?: Readonly<Record<string, string>> | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /**
   * The authenticated user to send with the call, for a service that trusts its gateway to identify users.
   */
  readonly user?: { readonly id: string | number } | undefined;
}

/** Where a call is sent. */
export interface CallDestination {
  readonly run: SimulationRun;
  /** Whether the call must go to `address`, once. Otherwise it may use a gateway and be retried. */
  readonly isDirect: boolean;
  /** The base URL of the chosen instance of a service. */
  address(service: string): string;
}

export interface CallReply {
  /** The HTTP status, or 0 if no response arrived. */
  readonly status: number;
  /** The name of a failure, such as `not_found`. The default is the status. */
  readonly reason?: string | undefined;
  readonly body?: unknown;
  /** The page that came with the result of a server action. A later request may carry its values. */
  readonly page?: string | undefined;
  /** The headers whose values a later request may carry, such as `location`. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The cookies that the response set. */
  readonly cookies?: Readonly<Record<string, string>> | undefined;
}

export interface CallableOperation {
  /** Unique, such as `orders.place` or `POST /orders`. */
  readonly name: string;
  readonly service: string;
  /** The HTTP method. It is `GET` for any call that is declared to only read, such as a GraphQL query. */
  readonly method: string;
  /** Whether the application declares that a repeated call has no further effect. */
  readonly isIdempotent?: boolean | undefined;
  /** Whether this is a pseudo-operation that moves the clock, so that delayed work becomes due. */
  readonly isTimer?: boolean | undefined;
  /** The timer of the application that this pseudo-operation fires. */
  readonly timer?: ApplicationTimer | undefined;
  /**
   * Whether this pseudo-operation advances the wall clocks, which only a restart of the whole simulated
   * system can undo.
   */
  readonly movesClock?: boolean | undefined;
  /**
   * Whether this is a workload action other than a service call, such as a direct database write. No faults
   * are injected into it.
   */
  readonly isPreparation?: boolean | undefined;
  /** Runs in the client's simulated process. A rejection counts as a reply with status 0. */
  send(call: SimulatedCall, destination: CallDestination): Promise<CallReply>;
}

/** An HTTP operation for which calls can be generated. */
export interface HttpOperationWithSchema extends CallableOperation {
  /** The route, such as `/carts/:id/items`. Its segments hint at which kind of entity each id refers to. */
  readonly path: string;
  /** The schema of `SimulatedCall.input`, in any nesting. References point into its `$defs`. */
  readonly input?: JsonSchema | undefined;
  /** The schema of `SimulatedCall.headers`. */
  readonly headers?: JsonSchema | undefined;
  readonly auth: 'none' | 'optional' | 'required';
  /** Only other services call it, so it is explored apart from the public operations. */
  readonly isInternal?: boolean | undefined;
  /** Checks the rules that the JSON Schema does not express. */
  accepts?(input: unknown): Promise<boolean>;
}

/** When a call is replayed, the random ids and tokens in it are replaced by those of the new run. */
export interface SimulatedCall {
  readonly operation: CallableOperation;
  /** JSON data. Reports show it, apart from fields that are named like secrets. */
  readonly input: unknown;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly caller?: Caller | undefined;
  /** How the explorer has changed a recorded call, if it has. Such a call may be invalid. */
  readonly variation?: string | undefined;
  /**
   * Whether the call is a copy of another call of the same step with the roles swapped, such as sender and
   * recipient.
   */
  readonly isMirror?: boolean | undefined;
}

/** A call that has been made, with the rows that it added or changed. */
export interface ExecutedCall {
  readonly call: SimulatedCall;
  readonly reply: CallReply;
  /**
   * The rows that the call wrote, plus pseudo-tables: `outside` for the bodies of its requests to external
   * APIs, `secrets` for the secrets in those bodies and in emails, and `issued` for the responses of external
   * APIs.
   */
  readonly written: RowsByTable;
}

export interface CallGenerationContext {
  /** How many times the explorer has restarted from the initial state. */
  readonly walk: number;
  readonly history: readonly ExecutedCall[];
  readonly tables: RowsByTable;
  /** What the scenario's `setup` returned. */
  readonly given: unknown;
  readonly random: Prng;
  hasSucceeded(operation: string): boolean;
  /** Whether calls of this operation will be tried at this step. The default is that all are. */
  wants?(operation: CallableOperation): boolean;
}

/** The replies that one user has got so far, each at the index of its step in the script. */
export type ScriptReplies = readonly (CallReply | undefined)[];

/** The calls of a recording or a workload, which can be replayed in other orders and by further users. */
export interface CallScript {
  /** Each step has the reply that it got when it was recorded. */
  readonly steps: readonly { readonly operation: CallableOperation; readonly reply: CallReply }[];
  /** A read that no route serves. Whatever it changes is the work of middleware, such as a request log. */
  readonly unrouted?: SimulatedCall | undefined;
  /** Returns a step's call with the ids and tokens of `replies`, or undefined if it needs a further reply. */
  callAt(
    index: number,
    replies: ScriptReplies,
    state: Pick<CallGenerationContext, 'tables' | 'given'>,
  ): SimulatedCall | undefined;
}

export interface BoundaryProbe {
  /** Names the field and its value. */
  readonly key: string;
  readonly probe: SimulatedCall;
}

/** Supplies the explorer's calls: from contracts, OpenAPI, a recording or a workload. */
export interface SimulatedCallSource {
  readonly operations: readonly CallableOperation[];
  /** Set if the calls are a fixed sequence. `propose` then returns only its next call. */
  readonly script?: CallScript | undefined;
  /** When the first call was recorded, if that is known. */
  readonly recordedAtMs?: number | undefined;
  /** Reports a server error as a warning if it also happens without faults. */
  readonly toleratesServerErrors?: boolean | undefined;
  /** Warnings about calls that may not have been sent as they were meant. */
  readonly notes?: readonly string[] | undefined;
  /** Hides recorded credentials in a text of a report. */
  readonly redact?: ((text: string) => string) | undefined;
  /**
   * Returns the calls to try in this state. An empty list ends the walk (the current sequence of calls). Runs
   * outside the simulation.
   */
  propose(situation: CallGenerationContext): Promise<SimulatedCall[]>;
  /** Returns copies of a successful call, one for each boundary value of each field. */
  boundariesOf?(call: SimulatedCall): Promise<BoundaryProbe[]>;
}

export const isSuccessReply = ({ status }: CallReply): boolean => status > 0 && status < 400;

/** Whether the caller cannot tell if the call took effect. */
export const isReplyOutcomeUnknown = ({ status }: CallReply): boolean => status === 0 || status >= 500;

export const replyOutcomeOf = (reply: CallReply): string =>
  isSuccessReply(reply) ? 'ok' : (reply.reason ?? String(reply.status || 'no response'));

/** Keeps the first of each group of equal calls. */
export function distinctCalls(calls: readonly SimulatedCall[]): SimulatedCall[] {
  const keyOf = (call: SimulatedCall): string =>
    stringifyLeniently({ ...call, operation: call.operation.name, variation: undefined });
  return [...Map.groupBy(calls, keyOf).values()].flatMap((group) => group.slice(0, 1));
}

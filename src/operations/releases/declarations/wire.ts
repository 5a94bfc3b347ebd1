/** What a release declares, as plain data. */
import type { JsonSchema } from '../../../application/api/schemas/index.ts';

/** Undefined where none is declared, and `opaque` if its library gives no JSON Schema. */
export type DeclaredSchema = JsonSchema | 'opaque' | undefined;

export type RecordByName<Value> = Readonly<Record<string, Value>>;

export interface DeclaredOperation {
  /** The method and the path, with the gateway's prefix. */
  readonly route: string;
  readonly isPublic: boolean;
  readonly auth: 'none' | 'optional' | 'required';
  readonly callers: readonly string[] | undefined;
  readonly statuses: readonly number[];
  /** How the input and the output travel, such as `a JSON body`. */
  readonly request: string;
  readonly response: string;
  readonly acceptsForm: boolean;
  /** The operation's own bound on a form or an upload. */
  readonly bodyBytesMax: number | undefined;
  /** The media types that an upload may have, if they are limited. */
  readonly uploadTypes: readonly string[] | undefined;
  readonly hasIdempotencyKey: boolean;
  /** Whether it declares `idempotent: 'keyed'`. */
  readonly isKeyedByHandler: boolean;
  readonly isRetryable: boolean;
  /** The input, the headers and the cookies. */
  readonly accepts: RecordByName<DeclaredSchema>;
  /** The output or the stream's items, and the response headers. */
  readonly returns: RecordByName<DeclaredSchema>;
  readonly errors: RecordByName<{ readonly status: number | undefined; readonly data: DeclaredSchema }>;
}

export interface DeclaredConsumer {
  readonly source: string;
  readonly partitions: number;
  readonly events: RecordByName<DeclaredSchema>;
}

export interface DeclaredQueue {
  readonly kind: 'job' | 'schedule';
  readonly payload: DeclaredSchema;
  readonly result?: DeclaredSchema;
}

export interface DeclaredSagaStep {
  /**
   * The step's kind as recorded in the saga log, except that a step that starts child sagas is `each`,
   * `repeat` or `child`.
   */
  readonly kind: string;
  /** A step's result, or a signal's payload. */
  readonly value: DeclaredSchema;
  readonly hasCompensation: boolean;
  /** The participant's action, as `service.action`, or the child saga. */
  readonly target: string | undefined;
  readonly collectsFailures: boolean;
}

export interface DeclaredSaga {
  readonly input: DeclaredSchema;
  readonly steps: RecordByName<DeclaredSagaStep>;
}

export interface DeclaredMigration {
  readonly checksum: string;
  readonly replaces: readonly string[];
  readonly isBreaking: boolean;
  /** Undefined for a function that cannot run without a database. */
  readonly statements: readonly string[] | undefined;
}

/**
 * What one service declares. Consumers, queues and steps are listed under their stored names, so a renamed
 * one has its former name.
 */
export interface DeclaredService {
  readonly operations: RecordByName<DeclaredOperation>;
  readonly publishes: RecordByName<DeclaredSchema>;
  readonly consumers: RecordByName<DeclaredConsumer>;
  readonly queues: RecordByName<DeclaredQueue>;
  readonly sagas: RecordByName<DeclaredSaga>;
  /** The inputs of a participant's actions. Undefined if they cannot be listed without a started service. */
  readonly actions: RecordByName<DeclaredSchema> | undefined;
  readonly migrations: readonly DeclaredMigration[];
}

/** The services by name. A `command` service (an arbitrary program) declares nothing. */
export type DeclaredRelease = RecordByName<DeclaredService | 'command'>;

/** The only message that a service's process sends to its parent. */
export interface ServiceDeclarationsMessage {
  readonly type: 'declarations';
  readonly service: DeclaredService;
}

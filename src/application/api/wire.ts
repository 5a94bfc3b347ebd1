import type { FieldProblem } from '../../foundation/schema/index.ts';
import type { ErrorResponse } from '../service/index.ts';
import type { Binding } from './contract.ts';
import type { JsonSchema } from './openapi/json-schema.ts';

/** The body of every error response. */
export interface ErrorEnvelope {
  readonly error: {
    readonly code: string;
    readonly message: string;
    /** Set for invalid input. */
    readonly fields?: readonly FieldProblem[] | undefined;
    /** Set for a declared failure. */
    readonly reason?: string | undefined;
    readonly data?: unknown;
    /** The error's `publicDetails`. */
    readonly details?: unknown;
  };
}

/**
 * The argument of `errorBody`: any error of the service, with the details of invalid input or of a declared
 * failure.
 */
export type ApiErrorResponse = ErrorResponse &
  Pick<ErrorEnvelope['error'], 'fields' | 'reason' | 'data'> & {
    /** The name of the operation. It is set whenever `fields` or `reason` is. */
    readonly operation?: string | undefined;
  };

/** What every user has, including one that `authenticate` returns. */
export interface UserWithId {
  readonly id: string | number;
}

/**
 * A verified caller.
 *
 * @example
 * const isAdmin = (user: User) => user.claims.role === 'admin';
 */
export interface User {
  /** The `sub` claim of the user's token. */
  readonly id: string;
  readonly claims: Readonly<Record<string, unknown>>;
}

export { operationsPath, userHeader } from '../../foundation/std/index.ts';

/** If its path has parameters, a typed call names its operation in this header, such as `tags.remove`. */
export const operationNameHeader = 'x-holdfast-operation';

/** @internal */
export interface OperationSummary {
  readonly name: string;
  readonly method: string;
  readonly path: string;
  readonly isPublic: boolean;
  readonly auth: Binding['auth'];
  readonly isRetryable: boolean;
  readonly errors: readonly string[];
  readonly summary: string | undefined;
  /**
   * What the console needs to send a request. It is absent for stream and file operations, and from instances
   * of older releases.
   */
  readonly request?: Pick<Binding, 'params' | 'hasBody'> & {
    /** Empty if the schema cannot be described; undefined without an input. */
    readonly input: JsonSchema | undefined;
    readonly hasKeyHeader: boolean;
    readonly timeoutMs: number | undefined;
  };
}

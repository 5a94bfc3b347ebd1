/**
 * What an application needs: contracts, services, tables, events, jobs, sagas and the config. Importing it
 * loads only definitions. A server, a database driver or a worker is loaded when a service uses it.
 *
 * ```ts
 * const Greeter = defineApi('greeter', {
 *   greet: { http: 'GET /hello/:name', input: z.object({ name: z.string() }), output: z.string() },
 * });
 * export default implement(Greeter, { handlers: { greet: ({ name }) => `Hello, ${name}` } });
 * ```
 *
 * @module holdfast
 */
export {
  ApiError,
  type Download,
  defineApi,
  type ErrorOf,
  type Implementation,
  InvalidInput,
  implement,
  type Middleware,
  type Operation,
  type Scope,
  type Upload,
  type User,
  withDates,
} from '../../application/api/index.ts';
export { PermanentError } from '../../application/background/index.ts';
export { defineEvent } from '../../application/events/index.ts';
export { defineJob } from '../../application/jobs/index.ts';
export { defineService } from '../../application/service/define.ts';
export { variable } from '../../application/service/settings/variable.ts';
export { defineSaga, defineTwoPhaseCommit } from '../../application/transactions/define.ts';
export { TransactionError } from '../../application/transactions/errors.ts';
export { HoldfastError } from '../../foundation/std/index.ts';
export { defineConfig } from '../../operations/topology/app.ts';
export { isOutcomeUnknown } from '../../storage/database/errors.ts';
export type {
  Database,
  DateColumn,
  Generated,
  Migrations,
  TimestampColumn,
  Transaction,
} from '../../storage/database/index.ts';
export { migrationsIn } from '../../storage/database/migrations/folder.ts';
export type {} from './inferred-types.ts';
export { type GeneratedAlways, type Insertable, type Selectable, sql } from './kysely.ts';

/**
 * Typed APIs: one contract gives the handlers' types, validation, clients, gateway routes and OpenAPI.
 *
 * ```ts
 * const Greeter = defineApi('greeter', {
 *   greet: { http: 'GET /hello/:name', input: z.object({ name: z.string() }), output: z.string() },
 * });
 * export default implement(Greeter, { handlers: { greet: ({ name }) => `Hello, ${name}` } });
 * ```
 */
import './copies.ts';

export { type WithDates, withDates } from '../../foundation/schema/index.ts';
export type { ErrorOf } from './client/call-types.ts';
export { type CallOptions, type Client, type Clients, createClient, type Send } from './client/client.ts';
export type { Api, ApiOptions, Binding, Operation } from './contract.ts';
export { defineApi } from './define.ts';
export { ApiError, InvalidInput } from './errors.ts';
export { idempotencyMigrations } from './idempotency/migrations.ts';
export { type Implementation, implement, type Scope, type TypedService } from './implement.ts';
export { type OpenApiOptions, openApi } from './openapi/openapi.ts';
export type { Handlers, Middleware, MiddlewareContext, Next, OperationContext } from './server/context.ts';
export type { Download } from './server/download.ts';
export type { AuthenticationRequest, OperationRequest } from './server/exchange.ts';
export type { Notifications } from './server/notifications.ts';
export type { Upload } from './server/upload.ts';
export type { ApiErrorResponse, OperationSummary, User } from './wire.ts';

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
export { type WithDates, withDates } from '../../foundation/schema/index.ts';
export {
  type CallOptions,
  type Client,
  type Clients,
  createClient,
  type ErrorOf,
  type Send,
} from './client.ts';
export { type Api, type Binding, defineApi, type Operation } from './contract.ts';
export { ApiError, InvalidInput } from './errors.ts';
export {
  type Handlers,
  implement,
  type OperationContext,
  type Scope,
  type TypedService,
} from './implement.ts';
export { type OpenApiOptions, openApi } from './openapi.ts';
export { type OperationSummary, operationsPath, type User } from './wire.ts';

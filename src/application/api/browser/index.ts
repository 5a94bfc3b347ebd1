// The browser build of `holdfast/api`: all that a contracts file needs, and nothing that needs Node.
export { withDates } from '../../../foundation/schema/index.ts';
export { createFetchClient, type FetchClient, type FetchClientOptions } from '../client/browser-client.ts';
export type { ErrorOf } from '../client/call-types.ts';
export { bindApi as defineApi } from '../contract.ts';
export { ApiError, InvalidInput } from '../errors.ts';

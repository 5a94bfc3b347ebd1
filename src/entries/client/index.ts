/**
 * The typed client for browsers, and for any other program that has `fetch`.
 *
 * ```ts
 * const articles = createClient(Articles, { baseUrl: '/api', headers: () => ({ authorization }) });
 * const article = await articles.create({ title: 'Hello' });
 * ```
 *
 * @module holdfast/client
 */
export {
  ApiError,
  createFetchClient as createClient,
  type ErrorOf,
  type FetchClient as Client,
  type FetchClientOptions as ClientOptions,
  InvalidInput,
} from '../../application/api/browser/index.ts';
export { HoldfastError } from '../../foundation/std/index.ts';

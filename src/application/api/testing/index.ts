/**
 * Runs services in the test's own process, each with an empty database.
 *
 * ```ts
 * await using shop = await startServices([orders, payments]);
 * await shop.client(Orders).place({ id: 'o1', cents: 250 });
 * ```
 */
export { type StartServicesOptions, startServices, type TestServices } from './services.ts';

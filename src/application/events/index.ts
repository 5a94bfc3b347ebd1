/**
 * Events that commit with a transaction and reach other services without a broker.
 *
 * ```ts
 * const OrderPaid = defineEvent('orders.paid', z.object({ id: z.string() }), (order) => order.id);
 * // In the service orders, which has `publishes: [OrderPaid]`:
 * await database.transaction().execute((tx) => tx.publish(OrderPaid, { id }));
 * // In another service:
 * consumers: { ship: { on: OrderPaid, handle: ({ payload }, { tx }) => ship(tx, payload.id) } }
 * ```
 */
export { defineEvent, type EventType, type Received } from './event.ts';
export { type EventFeed, type FeedCursor, type FeedPage, openFeed } from './feed.ts';
export { eventMarkMigrations, eventMigrations } from './migrations.ts';
export {
  type AnyEventOptions,
  type Consumer,
  type EventOptions,
  planConsumers,
  usesEvents,
} from './options.ts';
export { enablePublishing, openEvents, withEvents } from './service.ts';
export { type EventsStatus, eventsPath } from './wire.ts';

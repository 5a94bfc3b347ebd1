import { isSchema, type OutputOf, type Schema } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';

export interface EventType<Name extends string = string, Payload extends Schema = Schema> {
  readonly name: Name;
  /** The service that publishes the event. */
  readonly source: string;
  readonly payload: Payload;
  readonly key: ((payload: never) => string | number) | undefined;
}

/** An event as a consumer receives it. For several types it is a union that `name` discriminates. */
export type Received<Type> = Type extends readonly (infer Each)[]
  ? Received<Each>
  : Type extends EventType<infer Name, infer Payload>
    ? {
        readonly name: Name;
        readonly payload: OutputOf<Payload>;
        /** Unique, and the same at every delivery: use it as the idempotency key of other effects. */
        readonly id: string;
        readonly key: string;
        readonly publishedAtMs: number;
      }
    : never;

/**
 * Declares an event. Its name is `<service that publishes it>.<what happened>`. Events with the same key are
 * delivered in order; without `key` each event is independent. Throws `invalid_argument` for a bad argument.
 *
 * @example
 * const OrderPaid = defineEvent('orders.paid', z.object({ id: z.string() }), (order) => order.id);
 * await tx.publish(OrderPaid, { id: 'o1' });
 */
export function defineEvent<const Name extends `${string}.${string}`, Payload extends Schema>(
  name: Name,
  payload: Payload,
  key?: (payload: OutputOf<Payload>) => string | number,
): EventType<Name, Payload> {
  if (!/^[a-z][a-z0-9-]{0,62}\.[\w.-]{1,100}$/.test(name)) {
    const text = `An event's name must be like "orders.paid", with its service first, not "${name}".`;
    throw new HoldfastError('invalid_argument', text);
  }
  const hasInvalidKey = key !== undefined && typeof key !== 'function';
  if (!isSchema(payload) || hasInvalidKey) {
    const text = `${name} needs a Standard Schema for its payload, and optionally a function for its key.`;
    throw new HoldfastError('invalid_argument', text);
  }
  return bindEvent(name, payload, key);
}

/** `defineEvent` without its validation, for browser bundles. The service still validates. */
export const bindEvent: typeof defineEvent = (name, payload, key) => ({
  name,
  source: name.slice(0, name.indexOf('.')),
  payload,
  key,
});

import type { Host } from '../../foundation/host/index.ts';
import type { Schema } from '../../foundation/schema/index.ts';
import { checkOptions, type KnownOptions } from '../../foundation/std/index.ts';
import type { AnyTables, Database } from '../../storage/database/index.ts';
import type { ServiceContext, ServiceDefinition } from '../service/index.ts';
import type { EventType } from './event.ts';
import { migrateEventTables } from './migrations.ts';
import type { EventRuntime } from './open.ts';
import { type AnyEventOptions, type EventOptions, planConsumers } from './options.ts';

/** @internal Starts publishing and consuming without a server. Consumers get `scope`. */
export async function openEvents(
  service: string,
  options: AnyEventOptions,
  scope: ServiceContext,
  inputSchemas: readonly Schema[] = [],
): Promise<EventRuntime> {
  // Contracts import this folder too, and should not load the database.
  return (await import('./open.ts')).openEventRuntime(service, options, scope, inputSchemas);
}

const eventOptions: KnownOptions<AnyEventOptions> = {
  publishes: true,
  eventRetentionMs: true,
  consumers: true,
};

/** Adds events to a service made with `defineService`. `implement` takes the same options directly. */
export function withEvents<Ons, Tables = AnyTables>(
  definition: ServiceDefinition,
  events: EventOptions<Ons, ServiceContext<Tables>, Tables>,
): ServiceDefinition {
  checkOptions('withEvents', events, eventOptions);
  const options = events as AnyEventOptions;
  planConsumers(definition.name, options);
  return {
    ...definition,
    // The options are copied into the definition, because `holdfast diff` reads them there.
    ...options,
    database: definition.database ?? { migrations: [] },
    async http(app, context) {
      const { addEndpoints } = await import('../service/index.ts');
      const { endpoints, close } = await openEvents(definition.name, options, context);
      app.addHook('onClose', close);
      addEndpoints(app, endpoints, context);
      await definition.http?.(app, context);
    },
  };
}

/**
 * Lets a script or a test call `tx.publish` on a service's database. The running service delivers the events.
 */
export async function enablePublishing<Tables>(
  database: Database<Tables>,
  publishes: readonly EventType[],
  host: Pick<Host, 'clock' | 'random'>,
): Promise<void> {
  const { outboxWriter } = await import('./producer/outbox.ts');
  await migrateEventTables(database);
  database.useOutbox({ add: outboxWriter(database.status().system, publishes, host), committed() {} });
}

import type { FastifyInstance } from 'fastify';
import type { OperationSummary } from '../../application/api/index.ts';
import type { EventsStatus } from '../../application/events/index.ts';
import { eventsPath, operationsPath } from '../../foundation/std/index.ts';
import type { InstanceClient } from './instance-client.ts';

/** A service's operations and events. Each is absent if no instance reports any. */
export interface ServiceContract {
  readonly operations?: readonly OperationSummary[] | undefined;
  readonly events?: EventsStatus | undefined;
}

export function addServiceContractRoutes(app: FastifyInstance, client: InstanceClient): void {
  app.get<{ Params: { service: string } }>('/api/contracts/:service', async ({ params: { service } }) => {
    const [api, events] = await Promise.all([
      client.first<ServiceContract>(service, operationsPath),
      client.first<EventsStatus>(service, eventsPath),
    ]);
    return { operations: api?.operations, events } satisfies ServiceContract;
  });
}

// Schemas of the registry's responses. wire.test.ts checks them against a snapshot, and the encoded frames
// against them.

import { z } from 'zod';
import { incarnation, instanceId, instanceSchemaFields, serviceName } from '../schemas.ts';

export const registerResponseSchema = z.object({ revision: z.int(), leaseMs: z.number() });
export const deregisterResponseSchema = z.object({ removed: z.boolean(), revision: z.int() });

const instance = z.object({ id: instanceId, ...instanceSchemaFields });
const registered = z.object({ service: serviceName, ...instance.shape });

/** Reply of GET /v1/services/{service}. */
export const serviceLookupResponseSchema = z.object({
  revision: z.int(),
  warming: z.boolean(),
  instances: z.array(instance),
});

/** Reply of GET /v1/services. */
export const serviceListResponseSchema = z.object({
  revision: z.int(),
  warming: z.boolean(),
  /**
   * Set during self-preservation, when expiry is suspended: how many of all instances stopped renewing
   * together, and the longest time that they may still stay listed.
   */
  held: z.object({ silent: z.int(), total: z.int(), remainingMs: z.number() }).optional(),
  /** Self-preservation for probed instances: how many of the total fail together. */
  probesHeld: z.object({ failing: z.int(), total: z.int(), remainingMs: z.number() }).optional(),
  services: z.record(serviceName, z.array(instance)),
});

/** Data of the events of GET /v1/watch, by event name. */
export const watchEventSchemas = {
  snapshot: z.object({ revision: z.int(), warming: z.boolean(), instances: z.array(registered) }),
  change: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('put'), revision: z.int(), service: serviceName, instance }),
    z.object({
      kind: z.literal('remove'),
      revision: z.int(),
      service: serviceName,
      id: instanceId,
      incarnation,
      why: z.enum(['withdrawn', 'expired']),
    }),
  ]),
  settled: z.object({ revision: z.int() }),
} as const;
